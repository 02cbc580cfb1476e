package io.meshkit.server.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The property: whatever one client with {@code mesh.operate} does to a node with 256 MiB of heap, another identity's calls
 * succeed, and the node holds nothing for that client once it has gone.
 *
 * <p>{@code -Dcareless.seed} selects other calls, and {@code -Dcareless.rounds} makes the run longer.
 */
@Order(1)
class CarelessClientIT {

    private static final int ROUNDS = Integer.getInteger("careless.rounds", 1);
    private static final int FLOODS_PER_ROUND = Integer.getInteger("careless.floods", 3);

    @TempDir
    Path directory;

    @Test
    void oneClient_cannotStopTheNode_orOtherClients() throws Exception {
        // A slow machine must not make the other identity's calls time out.
        Map<String, String> settings = Map.of("limits", "{request-timeout-ms: 60000, slow-request-ms: 0}");
        try (TestQuorum started = TestQuorum.ofProcesses(directory, 1, settings);
                Rest http = new Rest(started, SharedNode.NODE)) {
            SharedNode node = new SharedNode(started, http);

            Episodes episodes = new Episodes(SharedNode.SEED);
            node.play(episodes.setUp());
            for (Episodes.Refusal refusal : Episodes.refusals()) {
                node.play(List.of(refusal.episode()));
                String rpc = refusal.episode().method().getName();
                assertThat(node.get("/metrics")
                                .lines()
                                .filter(line -> line.startsWith("meshkit_requests_total{")
                                        && line.contains("verb=\"" + rpc + "\"")))
                        .anyMatch(line -> line.contains(refusal.code().name()));
            }
            for (int round = 0; round < ROUNDS; round++) {
                for (Episode product : episodes.products(round)) {
                    node.play(List.of(product));
                }
                for (List<Episode> some : Lists.partition(episodes.everyRpc(), 50)) {
                    node.play(some);
                }
                for (int i = 0; i < FLOODS_PER_ROUND; i++) {
                    node.play(List.of(episodes.flood()));
                }
                // The generated calls may have changed or deleted the records.
                node.play(episodes.setUp());
            }

            node.assertEveryRecordCanBeListed();
            node.crashAndRestart();
        }
    }
}
