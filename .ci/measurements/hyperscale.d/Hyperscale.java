import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Shard;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.TransactionServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The client of .ci/measurements/hyperscale, which also limits how long it may run. Arguments: client.yaml, a token file, the size
 * in percent, and a step with its own arguments.
 */
record Hyperscale(MeshKitClient client, Mesh mesh) {
    static final int OPERATIONS_PER_TRANSACTION = 250;
    private static final int TRANSACTIONS_IN_FLIGHT = 4;
    private static final PageRequest PAGE = PageRequest.newBuilder().setSize(500).build();

    public static void main(String[] args) throws Exception {
        ClientContext context = ClientContext.load(Path.of(args[0]));
        String token = Files.readString(Path.of(args[1])).strip();
        MeshKitClientBuilder builder = MeshKitClient.builder()
                .endpoints(context.endpoints())
                .ca(context.ca())
                .bearerToken(() -> token)
                .settings(CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(2)));
        Mesh original = new Mesh(Integer.parseInt(args[2]), false);
        Mesh changed = new Mesh(original.percent(), true);
        try (MeshKitClient client = builder.build()) {
            Hyperscale steps = new Hyperscale(client, original);
            switch (args[3]) {
                case "peers" -> steps.registerPeers();
                case "shards" -> steps.createShards();
                case "change" -> steps.write(Change.between(original, changed).stream().map(Change::operation));
                case "check" -> new Hyperscale(client, args[4].equals("changed") ? changed : original).checkLists();
                case "watch" -> {
                    try (WatchCheck check = new WatchCheck(steps, context, token)) {
                        check.run(Change.between(original, changed), List.of(args).subList(4, args.length));
                    }
                }
                default -> throw new IllegalArgumentException("there is no step " + args[3]);
            }
        }
    }

    private void registerPeers() {
        write(mesh.peers().map(Mesh::put));
        requireLimit(() -> client.peers().register(mesh.peer(mesh.peerCount())), "limits.peers-max");
    }

    private void createShards() {
        write(mesh.shards().map(Mesh::put));
        // No setting lowers this limit.
        if (mesh.percent() == 100) {
            requireLimit(() -> client.shards().upsert(mesh.shard(mesh.shardCount())), "1000000 shards");
        }
    }

    private void write(Stream<TransactionOperation> operations) {
        operations
                .gather(Gatherers.windowFixed(OPERATIONS_PER_TRANSACTION))
                .gather(Gatherers.mapConcurrent(TRANSACTIONS_IN_FLIGHT, this::transact))
                .forEach(revision -> {});
    }

    /** Returns the revision of the transaction. */
    long transact(List<TransactionOperation> operations) {
        TransactRequest request = TransactRequest.newBuilder().addAllOperations(operations).build();
        return client.call(TransactionServiceGrpc.getTransactMethod(), request).getResult().getRevision();
    }

    private void checkLists() {
        Peer peer = mesh.peer(3);
        String rack = peer.getMeta().getLabelsOrThrow("rack");
        check(peers(), each -> true);
        check(peers().setRole(peer.getRole()), each -> each.getRole().equals(peer.getRole()));
        check(peers().setLabelSelector("rack=" + rack), each -> each.getMeta().equals(peer.getMeta()));

        Shard shard = mesh.shard(3);
        String tenant = shard.getMeta().getLabelsOrThrow("tenant");
        check(shards(), each -> true);
        check(shards().setNamespace(shard.getNamespace()), each -> each.getNamespace().equals(shard.getNamespace()));
        check(shards().setOwnerNodeId(peer.getId()), each -> each.getOwnerNodeId().equals(peer.getId()));
        check(shards().setLabelSelector("tenant=" + tenant), each -> each.getMeta().equals(shard.getMeta()));

        // These filters have no index, so the node reads every record.
        check(peers().setRegion(peer.getRegion()), each -> each.getRegion().equals(peer.getRegion()));
        check(shards().setSearch("7777"), each -> each.getShardId().contains("7777"));
    }

    private static ListPeersRequest.Builder peers() {
        return ListPeersRequest.newBuilder().setPage(PAGE);
    }

    private static ListShardsRequest.Builder shards() {
        return ListShardsRequest.newBuilder().setPage(PAGE);
    }

    private void check(ListPeersRequest.Builder request, Predicate<Peer> filter) {
        Stream<Peer> listed = client.peers().list(request.build()).map(Mesh::content);
        requireEqual("peers with " + request, mesh.peers().filter(filter), listed);
    }

    private void check(ListShardsRequest.Builder request, Predicate<Shard> filter) {
        Stream<Shard> listed = client.shards().list(request.build()).map(Mesh::content);
        requireEqual("shards with " + request, mesh.shards().filter(filter), listed);
    }

    /** Requires the same elements in the same order, and at least one. */
    static void requireEqual(String subject, Stream<?> expected, Stream<?> actual) {
        Iterator<?> expectedElements = expected.iterator();
        Iterator<?> actualElements = actual.iterator();
        require(expectedElements.hasNext(), subject + ": the check expects nothing");
        while (expectedElements.hasNext() || actualElements.hasNext()) {
            Object wanted = expectedElements.hasNext() ? expectedElements.next() : "the end";
            Object found = actualElements.hasNext() ? actualElements.next() : "the end";
            if (!Objects.equals(wanted, found)) {
                throw new AssertionError(subject + ": expected " + wanted + " but found " + found);
            }
        }
    }

    private static void requireLimit(Runnable call, String text) {
        try {
            call.run();
        } catch (RegistryException e) {
            requireRefusal(e, ErrorCode.LIMIT_EXCEEDED, text);
            return;
        }
        throw new AssertionError("the registry accepted a record beyond its limit");
    }

    static void requireRefusal(RegistryException error, ErrorCode code, String text) {
        String explanation = error.detail().getMessage() + "; " + error.detail().getHint();
        System.out.println("one more is refused with " + error.code() + ": " + explanation);
        require(error.code() == code && explanation.contains(text), "expected " + code + " with " + text);
    }

    static void require(boolean condition, String failure) {
        if (!condition) {
            throw new AssertionError(failure);
        }
    }
}
