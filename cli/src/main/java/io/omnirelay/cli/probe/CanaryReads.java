package io.omnirelay.cli.probe;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.probes.Probe;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.RecordMeta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * A health probe that checks that reads are linearizable, using the <em>canary</em>: a config document that the
 * registry rewrites periodically. Its revision only grows, so a linearizable read must never return a lower revision
 * than any earlier read. Local reads may be stale and are not checked, but they count as earlier reads, because
 * whatever a node returns is committed. The probe also fails if the canary is too old.
 */
final class CanaryReads implements Probe {
    private final List<String> nodes;
    private final BiFunction<String, ReadLevel, RecordMeta> reader;
    private final Duration ageMax;
    private long highestRevision;

    /** @param reader returns the canary's metadata from a node, at a consistency level */
    CanaryReads(List<String> nodes, BiFunction<String, ReadLevel, RecordMeta> reader, Duration ageMax) {
        this.nodes = nodes;
        this.reader = reader;
        this.ageMax = ageMax;
    }

    @Override
    public Outcome run() {
        List<RecordMeta> responses = new ArrayList<>();
        Outcome readFailure = Outcome.of(false, "no node answers");
        for (ReadLevel level : List.of(ReadLevel.READ_LEVEL_LOCAL, ReadLevel.READ_LEVEL_LINEARIZABLE)) {
            responses.clear();
            for (String node : nodes) {
                try {
                    responses.add(reader.apply(node, level));
                } catch (RegistryException e) {
                    // Skip this node: other probes report unreachable nodes. The failure is returned only if no node
                    // responds.
                    readFailure = Outcome.of(
                            false,
                            e.code() == ErrorCode.NOT_FOUND
                                    ? "there is no canary document to read; set probes.canary-interval-ms"
                                            + " on the nodes"
                                    : String.valueOf(e.getMessage()));
                    continue;
                }
                long revision = responses.getLast().getModRevision();
                if (level == ReadLevel.READ_LEVEL_LINEARIZABLE && revision < highestRevision) {
                    return Outcome.of(
                            false,
                            "not linearizable: " + node + " shows revision " + revision + " after " + highestRevision
                                    + " was read");
                }
                highestRevision = Math.max(highestRevision, revision);
            }
        }
        if (responses.isEmpty()) {
            return readFailure;
        }
        long ageMs = System.currentTimeMillis()
                - Timestamps.toMillis(responses.getLast().getUpdatedAt());
        return Outcome.of(
                ageMs <= ageMax.toMillis(),
                "written " + ageMs / 1_000 + " s ago, read at " + responses.size() + " of " + nodes.size() + " nodes");
    }
}
