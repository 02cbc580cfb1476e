package io.meshkit.domain.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Table;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.RejectMutationRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigPurgeTest extends ConfigFixture {
    private static final String SECRET = "hunter2-secret";

    static PurgeConfigRequest.Builder purge() {
        return PurgeConfigRequest.newBuilder()
                .setName("app")
                .setOptions(MutationOptions.newBuilder().setReason("a password"));
    }

    /** Returns the number of commands that it took. */
    private int finishPurge() {
        int commands = 0;
        for (Message step; (step = PurgeSteps.nextRequest(registry.store, 8)) != null; commands++) {
            asLeader(step);
        }
        return commands;
    }

    private Set<String> tablesWithTheSecret() {
        Set<String> tables = new TreeSet<>();
        for (Table table : Tables.ALL) {
            try (Cursor rows = registry.store.scan(table, new byte[0], null)) {
                while (rows.next()) {
                    if (new String(rows.value(), StandardCharsets.ISO_8859_1).contains(SECRET)) {
                        tables.add(table.name());
                    }
                }
            }
        }
        return tables;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyCopy_isRemoved_andOtherVersionsStay(boolean structured) {
        isStructured = structured;
        long first = ok(put("first"));
        long compacted = ok(put(SECRET));
        compact();
        // The stored responses of a write that changes nothing, and of a transaction, contain the document.
        Message unchanged = Registry.with(put(SECRET), options -> options.setRequestId("again"));
        ok(unchanged);
        long inTransaction = ok(TransactRequest.newBuilder()
                .addOperations(TransactionOperation.newBuilder().setPutConfig(put(SECRET + "!")))
                .addOperations(TransactionOperation.newBuilder().setRegisterPeer(Make.register("app")))
                .build());
        long aborted = ok(release(SECRET + "?", 5));
        advance(5);
        ok(abort());
        long clean = ok(release("clean", 5));
        ok(promote(clean));
        Message registration = Registry.with(Make.register("app"), options -> options.setRequestId("peer"));
        Peer peer = registry.mutate(registration).record("peer");
        assertThat(tablesWithTheSecret()).containsExactly("dedupe", "history", "journal");

        ok(purge().addAllRevisions(List.of(compacted, inTransaction, aborted)).build());
        assertThat(history().getPurging()).isTrue();
        finishPurge();

        assertThat(tablesWithTheSecret()).isEmpty();
        assertThat(history().getPurging()).isFalse();
        assertThat(history().getVersionsList())
                .extracting(ConfigVersion::getPurged)
                .containsExactly(false, true, true, true, false);
        assertThat(registry.refused(version(aborted)).getMessage()).contains("was purged");
        assertThat(contentAt(first)).isEqualTo("first");
        assertThat(contentAt(clean)).isEqualTo("clean");
        assertThat(registry.mutate(unchanged).result().getReplayed()).isTrue();
        assertThat(registry.mutate(registration).<Peer>record("peer")).isEqualTo(peer);
        assertThat(StateMeta.oldestWatchableRevision(registry.store)).isGreaterThan(clean);
        assertThat(PurgeSteps.finished(registry.store)).isEqualTo(1);
        compact();
        assertThat(history().getVersionsList())
                .extracting(ConfigVersion::getPurged)
                .containsExactly(false, true, true, true, false);
    }

    @Test
    void all_coversADeletedDocument_andALongHistoryTakesSeveralSteps() {
        for (int version = 0; version < 30; version++) {
            ok(put(SECRET + Integer.toString(version % 10).repeat(100_000)));
        }
        ok(DeleteConfigRequest.newBuilder().setName("app").build());
        ok(purge().setAll(true).build());
        long later = ok(put("later"));

        assertThat(finishPurge()).isGreaterThan(3);
        assertThat(tablesWithTheSecret()).isEmpty();
        assertThat(contentAt(later)).isEqualTo("later");
    }

    @Test
    void contentBeyondWhatOneCommandReads_isFoundByItsHash_andRefusedFromThenOn() {
        String leaked = SECRET + "x".repeat(300_000);
        ok(put(leaked));
        ok(put("other"));
        for (int version = 0; version < 30; version++) {
            ok(put(Integer.toString(version % 10).repeat(300_000)));
        }
        long again = ok(put(leaked));
        ok(put("clean"));

        ok(purge().addRevisions(again).build());
        finishPurge();

        assertThat(tablesWithTheSecret()).isEmpty();
        assertThat(registry.mutate(put(leaked)).error().getField()).isEqualTo("allowPurged");
        assertThat(registry.mutate(release(leaked, 5)).error().getField()).isEqualTo("allowPurged");

        ok(purge().setAll(true).build());
        finishPurge();
        assertThat(registry.mutate(put("other")).error().getField()).isEqualTo("allowPurged");
    }

    @Test
    void approvalRequests_blockAPurgeWhileTheyAreOpen_andThenLoseTheirContent() {
        ok(put("clean"));
        ok(PutActionPolicyRequest.newBuilder()
                .setActionPolicy(ActionPolicy.newBuilder()
                        .setId("two")
                        .addVerbs("PutConfig")
                        .setRequiredApprovals(1))
                .build());
        String id = registry.mutate(Registry.with(put(SECRET), options -> options.setRequestApproval(true)))
                .result()
                .getApprovalId();

        assertThat(registry.mutate(purge().setAll(true).build()).error().getHint())
                .contains("approvals reject " + id);
        ok(RejectMutationRequest.newBuilder().setId(id).build());
        assertThat(tablesWithTheSecret()).contains("dedupe", "journal");
        ok(purge().setAll(true).build());
        finishPurge();

        assertThat(tablesWithTheSecret()).isEmpty();
        assertThat(content(record())).isEqualTo("clean");
    }

    @Test
    void approvedPurge_lapsesWhenTheDocumentChanges() {
        ok(put(SECRET));
        long toStay = ok(put("clean"));
        Message purge = purge().setAll(true).build();
        String id = approved("PurgeConfig", purge);
        ok(put("later"));

        Registry.Answer answer = registry.mutate(Registry.with(purge, options -> options.setApprovalId(id)));

        assertThat(answer.error().getMessage()).contains("has lapsed, because config app has changed");
        assertThat(contentAt(toStay)).isEqualTo("clean");
    }

    @Test
    void approvalFromBeforeTheUpgrade_lapsesForThatReason() {
        registry.close();
        registry = new Registry().atLevel(7);
        ok(put("first"));
        String id = approved("PutConfig", put("second"));
        registry.atNewestLevel();

        assertThat(registry.mutate(Registry.with(put("second"), options -> options.setApprovalId(id)))
                        .error()
                        .getMessage())
                .contains("it was requested before the upgrade was finalized");
    }

    /** Creates a policy for the RPC, and returns the id of a granted approval. */
    private String approved(String rpc, Message request) {
        ok(PutActionPolicyRequest.newBuilder()
                .setActionPolicy(
                        ActionPolicy.newBuilder().setId("two").addVerbs(rpc).setRequiredApprovals(1))
                .build());
        String id = registry.mutate(Registry.with(request, options -> options.setRequestApproval(true)))
                .result()
                .getApprovalId();
        assertThat(registry.mutate(
                                Registry.ROOT,
                                ApproveMutationRequest.newBuilder().setId(id).build())
                        .error())
                .isNull();
        return id;
    }

    @Test
    void currentVersion_unknownVersion_andRunningRelease_areRefused() {
        long old = ok(put(SECRET));
        long current = ok(put("clean"));

        assertThat(registry.mutate(purge().addRevisions(current).build())
                        .error()
                        .getMessage())
                .contains("has the current content");
        assertThat(registry.mutate(purge().addRevisions(current + 9).build()).code())
                .isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(registry.mutate(purge().addRevisions(old).clearOptions().build())
                        .code())
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        ok(purge().addRevisions(old).build());
        finishPurge();
        assertThat(registry.mutate(purge().setAll(true).build()).error().getMessage())
                .contains("nothing was purged");
        ok(release("next", 5));
        assertThat(registry.mutate(purge().setAll(true).build()).error().getMessage())
                .contains("is being released");
    }
}
