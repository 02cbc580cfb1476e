package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetConfigVersionResponse;
import io.meshkit.v1.ListConfigHistoryRequest;
import io.meshkit.v1.ListConfigHistoryResponse;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutConfigRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole documents: replacing them, their size, and their history. */
class ConfigFilesTest {
    private final Registry registry = new Registry().atNewestLevel();

    @AfterEach
    void close() {
        registry.close();
    }

    private static PutConfigRequest text(String name, String content) {
        return PutConfigRequest.newBuilder()
                .setName(name)
                .setText(ConfigText.newBuilder().setContent(content))
                .build();
    }

    private static PutConfigRequest structured(String json) {
        return PutConfigRequest.newBuilder()
                .setName("a")
                .setDocument(Make.json(json))
                .build();
    }

    private long write(String content) {
        return registry.mutate(Registry.with(text("a", content), options -> options.setReason("for " + content)))
                .result()
                .getRevision();
    }

    private List<ConfigVersion> history() {
        return registry.query(
                        ListConfigHistoryRequest.newBuilder().setName("a").build(), ListConfigHistoryResponse.class)
                .getVersionsList();
    }

    private static GetConfigVersionRequest version(long revision) {
        return GetConfigVersionRequest.newBuilder()
                .setName("a")
                .setRevision(revision)
                .build();
    }

    private String contentAt(long revision) {
        return registry.query(version(revision), GetConfigVersionResponse.class)
                .getConfig()
                .getText()
                .getContent();
    }

    private void compact(long keepFrom) {
        // The newest entry always stays, so another record has to provide it.
        registry.mutate(text("other", Integer.toString(registry.journal.size())));
        registry.apply(Commands.wrapAsSystem(
                CompactJournalRequest.newBuilder().setKeepFromRevision(keepFrom).build(), "meshkit:upkeep"));
    }

    private int historyRows() {
        int rows = 0;
        try (var cursor = registry.store.scan(io.meshkit.domain.rows.Tables.HISTORY, new byte[0], null)) {
            while (cursor.next()) {
                rows += new String(cursor.key(), StandardCharsets.ISO_8859_1).contains("other") ? 0 : 1;
            }
        }
        return rows;
    }

    @Test
    void put_replacesTheContent_keepsNullsAndLabels() {
        registry.mutate(Make.patch("a", "{\"old\": 1}").toBuilder()
                .putSetLabels("team", "x")
                .build());

        ConfigDocument config = registry.mutate(structured("{\"new\": null}")).record("config");

        assertThat(config.getDocument()).isEqualTo(Make.json("{\"new\": null}"));
        assertThat(config.getMeta().getLabelsMap()).containsEntry("team", "x");
        assertThat(registry.mutate(structured("{\"new\": null}")).result().getChanged())
                .isFalse();
    }

    @Test
    void text_replacesAStructure_andOnlyItsLabelsCanBePatched() {
        registry.mutate(structured("{\"a\": 1}"));
        registry.mutate(text("a", "x"));

        assertThat(registry.mutate(Make.patch("a", "{\"a\": 2}")).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        ConfigDocument labelled = registry.mutate(
                        Make.patch("a", "{}").toBuilder().putSetLabels("k", "v").build())
                .record("config");
        assertThat(labelled.hasDocument()).isFalse();
        assertThat(labelled.getText().getContent()).isEqualTo("x");
        assertThat(labelled.getText().getFormat()).isEqualTo(ConfigFormat.CONFIG_FORMAT_TEXT);
    }

    @Test
    void put_withoutContent_orAsTextThatTheRegistryReads_isRefused() {
        assertThat(registry.mutate(PutConfigRequest.newBuilder().setName("a").build())
                        .error()
                        .getMessage())
                .contains("exactly one");
        assertThat(registry.mutate(text("transport-policy", "x")).error().getHint())
                .contains("structured");
    }

    @Test
    void size_countsTheBytesOfTheText_orOfCompactJson() {
        String full = "é".repeat(256 << 10);
        assertThat(registry.mutate(text("t", full)).isRejected()).isFalse();
        assertThat(registry.mutate(text("t", full + "x")).error().getMessage()).contains("524289 bytes", "512 KiB");

        String json = "{\"k\":[1,true,null,{}],\"s\":\"%s\"}";
        String filler = "x".repeat((512 << 10) - json.length() + 2);
        assertThat(registry.mutate(Make.patch("a", json.formatted(filler))).isRejected())
                .isFalse();
        assertThat(registry.mutate(structured(json.formatted(filler + "x")))
                        .error()
                        .getMessage())
                .contains("524289 bytes or more as compact JSON");
        assertThat(registry.mutate(structured("{\"a\":[" + "1,".repeat(100_000) + "1]}"))
                        .error()
                        .getHint())
                .contains("text document");
    }

    @Test
    void policyThatNamesPatchConfig_alsoAppliesToAPut_whichCanBeApprovedAtFullSize() {
        registry.mutate(PutActionPolicyRequest.newBuilder()
                .setActionPolicy(ActionPolicy.newBuilder()
                        .setId("p")
                        .addVerbs("PatchConfig")
                        .setRequiredApprovals(1))
                .build());
        PutConfigRequest large = text("a", "é".repeat(256 << 10));

        assertThat(registry.mutate(large).error().getMessage()).contains("approval");
        assertThat(registry.mutate(Registry.with(large, options -> options.setRequestApproval(true)))
                        .result()
                        .getApprovalId())
                .isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 100})
    void history_hasTheLastVersions_howeverMuchOfTheJournalIsGone(int compactEvery) {
        List<Long> revisions = new ArrayList<>();
        for (int i = 0; i < 45; i++) {
            revisions.addFirst(write("v" + i));
            if (i % compactEvery == 0) {
                compact(revisions.get(Math.min(i, compactEvery - 1)) + 1);
            }
            List<Long> kept = revisions.subList(0, Math.min(revisions.size(), DomainLimits.CONFIG_VERSIONS_KEPT));
            String oldest = "v" + (i + 1 - kept.size());
            assertThat(history()).map(ConfigVersion::getRevision).isEqualTo(kept);
            assertThat(history().getLast().getReason()).isEqualTo("for " + oldest);
            assertThat(contentAt(kept.getLast())).isEqualTo(oldest);
        }
        compact(Long.MAX_VALUE);

        assertThat(historyRows()).isEqualTo(DomainLimits.CONFIG_VERSIONS_KEPT);
        assertThat(contentAt(revisions.get(19))).isEqualTo("v25");
        assertThat(registry.refused(version(revisions.get(20))).getCode()).isEqualTo("NOT_FOUND");
    }

    @Test
    void deletedDocument_keepsItsVersions_untilTheDeletionLeavesTheJournal() {
        long first = write("first");
        compact(Long.MAX_VALUE);
        long deleted = registry.mutate(Make.deleteConfig("a")).result().getRevision();

        assertThat(history()).map(ConfigVersion::getDeleted).containsExactly(true, false);
        assertThat(contentAt(first)).isEqualTo("first");
        assertThat(registry.refused(version(deleted)).getCode()).isEqualTo("NOT_FOUND");

        compact(Long.MAX_VALUE);
        assertThat(historyRows()).isZero();
    }

    @Test
    void belowLevel3_compactionStoresNoVersions_andTheLastOneSurvivesTheUpgrade() {
        try (Registry old = new Registry()) {
            Message compaction = CompactJournalRequest.newBuilder()
                    .setKeepFromRevision(Long.MAX_VALUE)
                    .build();
            old.mutate(Make.patch("a", "{\"v\": 1}"));
            old.mutate(Make.patch("a", "{\"v\": 2}"));
            old.mutate(Make.patch("b", "{}"));
            old.apply(Commands.wrapAsSystem(compaction, "meshkit:upkeep"));
            old.atNewestLevel().mutate(Make.patch("a", "{\"v\": 3}"));
            old.mutate(Make.patch("c", "{}"));
            old.apply(Commands.wrapAsSystem(compaction, "meshkit:upkeep"));

            assertThat(old.query(
                                    ListConfigHistoryRequest.newBuilder()
                                            .setName("a")
                                            .build(),
                                    ListConfigHistoryResponse.class)
                            .getVersionsList())
                    .map(ConfigVersion::getVersion)
                    .containsExactly(3L, 2L);
        }
    }
}
