package io.meshkit.server.discovery.xds;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NackParserTest {
    private static final String ENVOY = "Error adding/updating cluster(s) ";

    private static Map<String, String> rejected(String message) {
        return NackParser.rejectedResources(
                message, List.of("pay", "pay/v1", "repay", "removed"), Set.of("pay", "pay/v1", "repay", "unchanged"));
    }

    @Test
    void envoy_eachNamedClusterGetsItsOwnReason() {
        assertThat(rejected(ENVOY + "pay/v1: bad file, path: /pay, repay: no\nsecret"))
                .containsOnly(entry("pay/v1", "bad file, path: /pay"), entry("repay", "no secret"));
    }

    @Test
    void envoy_repeatedRejection_doesNotCountAgainstTheChangedClusters() {
        assertThat(rejected(ENVOY + "unchanged: bad")).containsOnlyKeys("unchanged");
    }

    @Test
    void longReason_isShortened_andHidesNoLaterName() {
        Map<String, String> reasons = rejected(ENVOY + "pay: " + "x".repeat(1_000) + ", repay: bad");

        assertThat(reasons).containsOnlyKeys("pay", "repay");
        assertThat(reasons.get("pay")).hasSize(XdsStream.CLIENT_TEXT_LENGTH_MAX);
    }

    @Test
    void incompleteList_leavesTheOtherClustersInDoubt() {
        for (String end : List.of("...(truncated)", "x".repeat(100_000))) {
            Map<String, String> reasons = rejected(ENVOY + "pay: bad, pay/v1: b" + end);

            assertThat(reasons).containsEntry("pay", "bad").doesNotContainKey("unchanged");
            assertThat(reasons.get("repay")).startsWith("possibly rejected");
        }
    }

    @Test
    void grpcJava_namesOneResourcePerLine() {
        assertThat(rejected("CDS response Cluster 'pay' validation error: a\nCDS response 'repay' unexpected error: b"))
                .containsOnly(entry("pay", "a"), entry("repay", "b"));
    }

    @Test
    void otherMessage_countsAgainstEveryChangedResource() {
        assertThat(rejected("Proto constraint validation failed, pay: bad")).containsOnlyKeys("pay", "pay/v1", "repay");
    }
}
