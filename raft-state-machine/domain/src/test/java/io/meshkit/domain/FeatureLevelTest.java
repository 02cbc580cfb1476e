package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import org.junit.jupiter.api.Test;

/** The level that stands in the state. */
class FeatureLevelTest {
    private static RaiseFeatureLevelRequest raise(int level) {
        return RaiseFeatureLevelRequest.newBuilder()
                .setLevel(level)
                .setVersion("9.9")
                .build();
    }

    private static Registry.Answer apply(Registry registry, RaiseFeatureLevelRequest request) {
        return registry.apply(Commands.wrapAsSystem(request, "ann"));
    }

    @Test
    void first_isThatOfAStateWithoutOne() {
        try (Registry registry = new Registry()) {
            assertThat(StateMeta.featureLevel(registry.store)).isEqualTo(FeatureLevel.FIRST);
        }
    }

    @Test
    void raised_isAnEventOfTheAuditHistory_butForANewRegistry() {
        try (Registry registry = new Registry()) {
            apply(registry, raise(FeatureLevel.NEWEST));
            assertThat(StateMeta.featureLevel(registry.store)).isEqualTo(FeatureLevel.NEWEST);
            assertThat(StateMeta.revision(registry.store)).isZero();
        }
        try (Registry registry = new Registry()) {
            registry.mutate(Make.register("a"));
            apply(registry, raise(FeatureLevel.NEWEST));
            assertThat(registry.journal.getLast().getVerb()).isEqualTo("RaiseFeatureLevel");
            assertThat(registry.journal.getLast().getActor()).isEqualTo("ann");
            assertThat(StateMeta.revision(registry.store)).isEqualTo(2);

            assertThat(apply(registry, raise(FeatureLevel.NEWEST)).result().getChanged())
                    .isFalse();
            assertThat(apply(registry, raise(FeatureLevel.FIRST)).isRejected()).isFalse();
            assertThat(StateMeta.featureLevel(registry.store)).isEqualTo(FeatureLevel.NEWEST);
            assertThat(StateMeta.revision(registry.store)).isEqualTo(2);
        }
    }

    @Test
    void levelThatThisVersionDoesNotKnow_haltsTheReplicaAndNamesTheVersion() {
        try (Registry registry = new Registry()) {
            assertThatThrownBy(() -> apply(registry, raise(FeatureLevel.NEWEST + 1)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("feature level " + (FeatureLevel.NEWEST + 1))
                    .hasMessageContaining("version 9.9");
        }
    }
}
