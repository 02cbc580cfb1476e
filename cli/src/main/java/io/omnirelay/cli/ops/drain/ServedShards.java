package io.omnirelay.cli.ops.drain;

import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListWorkersRequest;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.Worker;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Poller.UnmetCondition;
import io.omnirelay.cli.common.Session;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds up a rolling drain while workers own shards that they do not serve. Not thread-safe. */
final class ServedShards {
    /** One is not enough, because a worker that fails to start a shard holds it briefly on each attempt. */
    private static final int POLLS_MIN = 3;

    private static final String PROGRESS_TEXT = "waiting until the workers serve all their shards";
    private static final PageRequest PAGE =
            PageRequest.newBuilder().setSize(500).build();

    private final Session session;
    private final Poller poller;
    private final OptionalChecks checks;
    private final Set<String> namespaces;
    private int servedPolls;

    /** Covers the namespaces in which the given peers have workers. */
    ServedShards(Session session, Poller poller, OptionalChecks checks, List<String> peers) {
        this.session = session;
        this.poller = poller;
        this.checks = checks;
        this.namespaces = checks.read("that workers serve their shards", () -> namespacesOf(peers))
                .orElse(Set.of());
    }

    private Set<String> namespacesOf(List<String> peers) {
        return workers("")
                .filter(worker -> peers.contains(worker.getNodeId()))
                .map(Worker::getNamespace)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Waits until the shards are served, and returns false if the wait was stopped.
     *
     * @param ignoredOwners the peers that this run has yet to restart, which may be what repairs them
     */
    boolean await(List<String> ignoredOwners) {
        servedPolls = 0;
        return poller.await(() -> {
            for (String namespace : namespaces) {
                Set<String> owners = checks.read(
                                "that the shards of " + namespace + " are served", () -> ownersOfUnserved(namespace))
                        .orElseGet(TreeSet::new);
                ignoredOwners.forEach(owners::remove);
                if (!owners.isEmpty()) {
                    servedPolls = 0;
                    // The progress text omits the owners, so that their retries do not count as progress.
                    String text = "shards of " + namespace + " are unserved; check the logs of their owners ("
                            + String.join(", ", owners) + "), or start a new run whose --selector includes them";
                    return Optional.of(new UnmetCondition(PROGRESS_TEXT, text));
                }
            }
            return namespaces.isEmpty() || ++servedPolls >= POLLS_MIN
                    ? Optional.empty()
                    : Optional.of(new UnmetCondition(PROGRESS_TEXT, "the workers do not keep serving their shards"));
        });
    }

    private Set<String> ownersOfUnserved(String namespace) {
        Set<String> workerIds = workers(namespace).map(Worker::getNodeId).collect(Collectors.toSet());
        return session.client()
                .pages(
                        ShardServiceGrpc.getListShardsMethod(),
                        session.withReadOptions(ListShardsRequest.newBuilder()
                                .setPage(PAGE)
                                .setNamespace(namespace)
                                .build()),
                        session.settings())
                .records(Shard.class)
                .filter(shard -> shard.getStatus() == ShardStatus.SHARD_STATUS_ACTIVE && !shard.hasHolder())
                .map(Shard::getOwnerNodeId)
                .filter(workerIds::contains)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Stream<Worker> workers(String namespace) {
        return session.client()
                .pages(
                        OwnershipServiceGrpc.getListWorkersMethod(),
                        session.withReadOptions(ListWorkersRequest.newBuilder()
                                .setPage(PAGE)
                                .setNamespace(namespace)
                                .build()),
                        session.settings())
                .records(Worker.class);
    }
}
