package io.meshkit.domain.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Registry;
import io.meshkit.v1.AbortConfigReleaseRequest;
import io.meshkit.v1.AdvanceConfigReleaseRequest;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetConfigVersionResponse;
import io.meshkit.v1.ListConfigHistoryRequest;
import io.meshkit.v1.ListConfigHistoryResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PromoteConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.ReleaseConfigRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** A registry with the document "app", which is a text or a structured document. */
abstract class ConfigFixture {
    Registry registry = new Registry().atNewestLevel();
    boolean isStructured;

    @AfterEach
    void close() {
        registry.close();
    }

    PutConfigRequest put(String content) {
        PutConfigRequest.Builder request = PutConfigRequest.newBuilder().setName("app");
        return (isStructured
                        ? request.setDocument(Structs.of("value", Values.of(content)))
                        : request.setText(ConfigText.newBuilder().setContent(content)))
                .build();
    }

    ReleaseConfigRequest release(String content, Integer... percentages) {
        ReleaseConfigRequest.Builder request = ReleaseConfigRequest.newBuilder()
                .setName("app")
                .setOptions(MutationOptions.newBuilder().setReason("try it"))
                .setPlan(ConfigReleasePlan.newBuilder().addAllPercentages(List.of(percentages)));
        return (isStructured
                        ? request.setDocument(put(content).getDocument())
                        : request.setText(put(content).getText()))
                .build();
    }

    static PromoteConfigRequest promote(long revision) {
        return PromoteConfigRequest.newBuilder()
                .setName("app")
                .setRevision(revision)
                .build();
    }

    static AbortConfigReleaseRequest abort() {
        return AbortConfigReleaseRequest.newBuilder().setName("app").build();
    }

    /** Applies a request that must be accepted, and returns its revision. */
    long ok(Message request) {
        Registry.Answer answer = registry.mutate(request);
        assertThat(answer.error()).isNull();
        return answer.result().getRevision();
    }

    void asLeader(Message request) {
        assertThat(registry.apply(Commands.wrapAsSystem(request, "meshkit:upkeep"))
                        .error())
                .isNull();
    }

    void advance(int percentage) {
        asLeader(AdvanceConfigReleaseRequest.newBuilder()
                .setName("app")
                .setPercentage(percentage)
                .setThreshold(percentage)
                .setReached(1)
                .build());
    }

    void compact() {
        long newest = ok(put("entry " + registry.journal.size()).toBuilder()
                .setName("other")
                .build());
        asLeader(CompactJournalRequest.newBuilder().setKeepFromRevision(newest).build());
    }

    ConfigDocument record() {
        return registry.query(GetConfigRequest.newBuilder().setName("app").build(), GetConfigResponse.class)
                .getConfig();
    }

    ListConfigHistoryResponse history() {
        return registry.query(
                ListConfigHistoryRequest.newBuilder()
                        .setName("app")
                        .setWithCandidates(true)
                        .build(),
                ListConfigHistoryResponse.class);
    }

    static GetConfigVersionRequest version(long revision) {
        return GetConfigVersionRequest.newBuilder()
                .setName("app")
                .setRevision(revision)
                .build();
    }

    String contentAt(long revision) {
        return content(registry.query(version(revision), GetConfigVersionResponse.class)
                .getConfig());
    }

    static String content(ConfigDocument config) {
        return config.hasText()
                ? config.getText().getContent()
                : config.getDocument().getFieldsOrThrow("value").getStringValue();
    }
}
