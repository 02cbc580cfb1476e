package io.meshkit.domain.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionState;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetConfigVersionResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RestorePart;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the random runs do not reach: compaction, long histories, and the data of 0.7.0. */
class ConfigVersionsTest extends ConfigFixture {
    private Backup backup() {
        return Backup.of(registry, "q");
    }

    private List<String> states() {
        return history().getVersionsList().stream()
                .map(version ->
                        version.getVersion() + " " + version.getState().name().replace("CONFIG_VERSION_STATE_", ""))
                .toList();
    }

    private static PutConfigRequest.Builder rollback(long revision) {
        return PutConfigRequest.newBuilder().setName("app").setFromRevision(revision);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restore_writesANewVersion_andWhatItHasUndoneNeedsAnOverride(boolean isCompacted) {
        ok(put("good"));
        Backup good = backup();
        long bad = ok(put("bad"));
        ok(DeleteConfigRequest.newBuilder().setName("app").build());
        good.restore(registry);
        long restored = record().getMeta().getModRevision();
        ok(put("experiment"));
        if (isCompacted) {
            compact();
        }

        // The versions from before a deletion are dropped with its entry.
        assertThat(states())
                .isEqualTo(
                        isCompacted
                                ? List.of("4 CURRENT", "3 REPLACED")
                                : List.of("4 CURRENT", "3 REPLACED", "0 UNDONE", "2 UNDONE", "1 REPLACED"));
        assertThat(history().getVersions(0).getPreviousRevision()).isEqualTo(restored);
        assertThat(history().getVersions(1).getReason()).contains("restored from a backup");
        assertThat(registry.mutate(rollback(bad).build()).error().getMessage())
                .contains(isCompacted ? "no longer kept" : "a restore has undone it");
        ok(rollback(restored).build());
        assertThat(content(record())).isEqualTo("good");
    }

    @Test
    void restore_leavesAnUnchangedDocumentAlone_andDoesNotResumeAnAbortedRelease() {
        ok(put("current"));
        ok(release("candidate", 5));
        ConfigDocument releasing = record();
        Backup backup = backup();

        backup.restore(registry);
        assertThat(record()).isEqualTo(releasing);

        ok(abort());
        backup.restore(registry);
        assertThat(record().hasRelease()).isFalse();
        assertThat(states()).containsExactly("3 CURRENT", "2 ABORTED", "1 REPLACED");
    }

    @Test
    void historyOfRelease7_hasItsStates_andItsPurgesStay() {
        try (Registry earlier = new Registry().atLevel(7)) {
            long good = earlier.mutate(put("good")).result().getRevision();
            Backup backup = Backup.of(earlier, "q");
            long leaked = earlier.mutate(put("leaked")).result().getRevision();
            Backup withSecret = Backup.of(earlier, "q");
            earlier.mutate(put("bad"));
            earlier.mutate(ConfigPurgeTest.purge().addRevisions(leaked).build());
            backup.restore(earlier);
            earlier.mutate(put("experiment"));
            earlier.atLevel(8);
            earlier.mutate(ConfigPurgeTest.purge().addRevisions(good).build());

            List<ConfigVersion> versions = ConfigHistory.listVersions(earlier.store, "app").stream()
                    .map(Version::summary)
                    .toList();
            assertThat(versions.getFirst().getPreviousRevision()).isEqualTo(good);
            assertThat(versions.get(1).getState()).isEqualTo(ConfigVersionState.CONFIG_VERSION_STATE_UNDONE);
            Message check = Backup.step()
                    .setOptions(MutationOptions.newBuilder().setDryRun(true))
                    .setCheck(RestorePart.newBuilder().addAllRecords(withSecret.records()))
                    .build();
            assertThat(earlier.dryRun(check).error().getMessage()).contains("purged version of config app");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void versionsThatRelease7HasUndone_areNoPredecessors_afterTheUpgrade(boolean isCompacted) {
        registry.close();
        registry = new Registry().atLevel(7);
        long good = ok(put("good"));
        Backup backup = backup();
        ok(put("bad"));
        ok(put("worse"));
        backup.restore(registry);
        ok(put("again"));
        backup.restore(registry);
        registry.atLevel(8);
        ok(put("experiment"));
        if (isCompacted) {
            compact();
        }

        assertThat(states()).containsExactly("4 CURRENT", "2 UNDONE", "3 UNDONE", "2 UNDONE", "1 REPLACED");
        assertThat(history().getVersions(0).getPreviousRevision()).isEqualTo(good);
        assertThat(history().getVersions(1).getPreviousRevision()).isEqualTo(good);
    }

    @Test
    void deletionThatRelease7HasUndone_isMarked() {
        registry.close();
        registry = new Registry().atLevel(7);
        ok(put("good"));
        Backup backup = backup();
        ok(DeleteConfigRequest.newBuilder().setName("app").build());
        backup.restore(registry);

        assertThat(states()).containsExactly("0 UNDONE", "1 CURRENT");
    }

    @Test
    void number_findsAnyVersionThatTheJournalHas() {
        for (int number = 1; number <= 60; number++) {
            ok(put(number + " " + Integer.toString(number % 10).repeat(200_000)));
        }

        for (int number : List.of(1, 2, 17, 45, 60)) {
            GetConfigVersionResponse found = registry.query(
                    GetConfigVersionRequest.newBuilder()
                            .setName("app")
                            .setVersion(number)
                            .build(),
                    GetConfigVersionResponse.class);
            assertThat(content(found.getConfig())).startsWith(number + " ");
            ok(rollback(found.getVersion().getRevision())
                    .setAllowWithdrawn(true)
                    .build());
            assertThat(content(record())).startsWith(number + " ");
        }
        assertThat(registry.refused(GetConfigVersionRequest.newBuilder()
                                .setName("app")
                                .setVersion(99)
                                .build())
                        .getCode())
                .isEqualTo("NOT_FOUND");
    }

    @Test
    void rollback_needsTheRightToReadTheHistory_andItsOverrideAnAdministrator() {
        registry.seedAccess();
        long first = registry.mutate(Registry.ROOT, put("first")).result().getRevision();
        registry.mutate(Registry.ROOT, put("second"));
        registry.mutate(
                Registry.ROOT,
                Make.request("GrantAccess binding {principal: 'w' role: 'mesh.operate' verbs: 'PutConfig'}"));
        Caller writer =
                new Caller("w", Credential.newBuilder().setMethod("test").build());

        assertThat(registry.mutate(writer, rollback(first).build()).code()).isEqualTo(ErrorCode.FORBIDDEN);
        registry.mutate(
                Registry.ROOT, Make.request("GrantAccess binding {principal: 'w' role: 'mesh.read' configs: 'app'}"));
        assertThat(registry.mutate(writer, rollback(first).build()).error()).isNull();
        registry.mutate(Registry.ROOT, put("third"));

        registry.mutate(Registry.ROOT, ConfigPurgeTest.purge().setAll(true).build());
        Message again = put("first").toBuilder().setAllowPurged(true).build();
        assertThat(registry.mutate(writer, again).error().getMessage()).contains("only an administrator");
        assertThat(registry.mutate(Registry.ROOT, again).error()).isNull();
    }

    @Test
    void restoreOfTheSameBackup_writesNoFurtherVersion() {
        ok(put("good"));
        Backup good = backup();
        ok(put("bad"));
        good.restore(registry);
        ConfigDocument restored = record();

        good.restore(registry);
        assertThat(record()).isEqualTo(restored);
    }

    @Test
    void numbersThatARestoreOfRelease7HasUndone_areNotUsedAgain() {
        try (Registry earlier = new Registry().atLevel(7)) {
            earlier.mutate(put("good"));
            Backup backup = Backup.of(earlier, "q");
            List.of("bad", "worse").forEach(content -> earlier.mutate(put(content)));
            backup.restore(earlier);
            earlier.mutate(put("second again"));
            earlier.atLevel(8);

            earlier.mutate(put("new"));
            assertThat(ConfigKind.find(earlier.store, "app").getMeta().getVersion())
                    .isEqualTo(4);
        }
    }

    @Test
    void numbersOfAnotherKind_skipThoseFromBeforeItsDeletion() {
        IntFunction<Message> register = number ->
                Make.register(Peer.newBuilder().setId("p").setZone("z" + number).build()).toBuilder()
                        .setReplace(true)
                        .build();
        ok(register.apply(1));
        Backup backup = backup();
        ok(register.apply(2));
        ok(register.apply(3));
        ok(Make.deregister("p"));
        ok(register.apply(4));
        backup.restore(registry);

        ok(register.apply(5));
        assertThat(PeerKind.PEER
                        .get(registry.store, PeerKind.PEER.ref("p"))
                        .getMeta()
                        .getVersion())
                .isEqualTo(4);
    }

    @Test
    void predecessorThatRelease7HasNotKept_isFoundByItsNumber() {
        registry.close();
        registry = new Registry().atLevel(7);
        ok(put("first"));
        Backup early = backup();
        long second = ok(put("second"));
        long third = ok(put("third"));
        Backup late = backup();
        early.restore(registry);
        long undone = ok(put("undone"));
        late.restore(registry);
        ok(put("fourth"));
        compact();
        registry.atLevel(8);

        assertThat(states()).containsExactly("4 CURRENT", "2 UNDONE", "3 REPLACED", "2 REPLACED", "1 REPLACED");
        assertThat(history().getVersions(0).getPreviousRevision()).isEqualTo(third);
        assertThat(history().getVersions(2).getPreviousRevision()).isEqualTo(second);
        assertThat(registry.mutate(rollback(undone).build()).error().getMessage())
                .contains("a restore has undone it");
    }

    @Test
    void numberThatRelease7HasUsedTwice_isNoCertainPredecessor() {
        registry.close();
        registry = new Registry().atLevel(7);
        ok(put("first"));
        Backup early = backup();
        ok(put("second"));
        early.restore(registry);
        long again = ok(put("second again"));
        ok(put("third"));
        compact();
        registry.atLevel(8);

        assertThat(states()).containsExactly("3 CURRENT", "2 UNSPECIFIED", "2 UNSPECIFIED", "1 REPLACED");
        assertThat(registry.mutate(rollback(again).build()).error().getHint()).contains("--allow-withdrawn");
        ok(rollback(again).setAllowWithdrawn(true).build());
    }
}
