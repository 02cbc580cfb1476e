package io.omnirelay.cli.quorum;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.GetStateHashResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The state hashes of several nodes, for {@code quorum hash}. Only hashes of the same revision can be compared, so the
 * nodes are asked at the same time, and again if a write came in between.
 *
 * @param failures the errors of the nodes that did not answer
 */
record NodeHashes(List<NodeHash> hashes, List<RegistryException> failures) {
    private static final int ATTEMPTS_MAX = 30;

    /** Limits the repetitions on a large registry, where hashing is expensive. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(15);

    record NodeHash(String node, GetStateHashResponse hash) {
        long revision() {
            return hash.getReadInfo().getRevision();
        }

        boolean contradicts(NodeHash other) {
            return revision() == other.revision()
                    && !(hash.getChainHash().equals(other.hash.getChainHash())
                            && hash.getContentHash().equals(other.hash.getContentHash()));
        }
    }

    static NodeHashes fetch(List<String> nodes, Function<String, CompletableFuture<GetStateHashResponse>> call) {
        NodeHashes result = fetchOnce(nodes, call, List.of());
        long startNanos = System.nanoTime();
        for (int attempt = 1; attempt < ATTEMPTS_MAX && System.nanoTime() - startNanos < REPEAT_NANOS; attempt++) {
            if (result.atSameRevision() || result.diverged()) {
                break;
            }
            result = fetchOnce(result.hashes.stream().map(NodeHash::node).toList(), call, result.failures);
        }
        return result;
    }

    private static NodeHashes fetchOnce(
            List<String> nodes,
            Function<String, CompletableFuture<GetStateHashResponse>> call,
            List<RegistryException> earlierFailures) {
        Map<String, CompletableFuture<GetStateHashResponse>> calls = new LinkedHashMap<>();
        nodes.forEach(node -> calls.put(node, call.apply(node)));
        List<NodeHash> hashes = new ArrayList<>();
        List<RegistryException> failures = new ArrayList<>(earlierFailures);
        calls.forEach((node, response) -> {
            try {
                hashes.add(new NodeHash(node, response.join()));
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof RegistryException failure)) {
                    throw e;
                }
                failures.add(failure);
            }
        });
        return new NodeHashes(hashes, failures);
    }

    boolean atSameRevision() {
        return hashes.stream().mapToLong(NodeHash::revision).distinct().count() <= 1;
    }

    boolean comparedNone() {
        return hashes.size() > 1
                && hashes.stream().mapToLong(NodeHash::revision).distinct().count() == hashes.size();
    }

    boolean diverged() {
        return hashes.stream().anyMatch(hash -> hashes.stream().anyMatch(hash::contradicts));
    }
}
