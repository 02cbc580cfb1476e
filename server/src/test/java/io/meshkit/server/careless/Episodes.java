package io.meshkit.server.careless;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryRequest;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.meshkit.api.ErrorCode;
import io.meshkit.server.api.Contract;
import io.meshkit.server.careless.Episode.Habit;
import io.meshkit.server.careless.Episode.Transport;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.WatchConfigRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates what a careless client does. The same seed gives the same episodes. */
final class Episodes {
    private static final List<MethodDescriptor> METHODS = Stream.concat(
                    Contract.all().stream(), Stream.of(AggregatedDiscoveryServiceGrpc.getServiceDescriptor()))
            .flatMap(service -> service.getMethods().stream())
            .map(method -> ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor())
            .toList();

    private static final List<Transport> TRANSPORTS = List.of(Transport.values());
    private static final List<Habit> HABITS = List.of(Habit.values());

    /** The most that one generated episode sends, which keeps a run short. */
    private static final int BYTES_MAX = 16 << 20;

    private final Random random;
    private final Requests requests;

    Episodes(long seed) {
        this.random = new Random(seed);
        this.requests = new Requests(random);
    }

    /** Stores the records that the other episodes refer to. */
    List<Episode> setUp() {
        Struct large = Requests.document(
                Value.newBuilder().setStringValue(requests.text(500_000)).build());
        return List.of(
                once(put("small", Struct.getDefaultInstance())),
                once(put("large", large)),
                once(put("dense", Requests.denseDocument())));
    }

    /** A generated request for every RPC, read to its end and also abandoned in some way. */
    List<Episode> everyRpc() {
        List<Episode> episodes = new ArrayList<>();
        for (MethodDescriptor method : METHODS) {
            episodes.add(generated(method, Habit.READS, 1));
            episodes.add(generated(method, requests.pick(HABITS), 2));
        }
        return episodes;
    }

    /** Every RPC that is no mutation: without a filter, for the large and the small records, and sorted. */
    List<Episode> everyRead() {
        return METHODS.stream()
                .filter(method -> method.getInputType().findFieldByName("options") == null)
                .flatMap(method -> Stream.of("", "large", "small")
                        .flatMap(name -> Stream.of("", "updatedAt desc")
                                .map(order -> Requests.naming(method.getInputType(), name, order)))
                        .distinct()
                        .map(request -> new Episode(method, request, anyTransport(), Habit.READS, 1)))
                .toList();
    }

    /** A generated request that is repeated many times. */
    Episode flood() {
        return generated(requests.pick(METHODS), requests.pick(HABITS), requests.pick(List.of(100, 1_000, 4_200)));
    }

    private Episode generated(MethodDescriptor method, Habit habit, int calls) {
        Message request = requests.next(method.getInputType());
        int affordable = Math.max(1, BYTES_MAX / (1 + request.getSerializedSize()));
        return new Episode(method, request, requests.pick(TRANSPORTS), habit, Math.min(calls, affordable));
    }

    /** Small requests that the node must refuse, because they would cost it or its other clients too much. */
    static List<Refusal> refusals() {
        TransactionOperation emptyPatch = TransactionOperation.newBuilder()
                .setPatchConfig(emptyPatch("dense"))
                .build();
        Peer peer = Peer.newBuilder()
                .setId("careless")
                .setRole("careless")
                .setHealth(PeerHealth.newBuilder()
                        .setReportedAt(Timestamp.newBuilder().setSeconds(1_800_000_000_000L)))
                .build();
        ConfigText yaml = ConfigText.newBuilder()
                .setFormat(ConfigFormat.CONFIG_FORMAT_YAML)
                .setContent(Requests.nestedYaml())
                .build();
        TransactRequest patches = TransactRequest.newBuilder()
                .addAllOperations(Collections.nCopies(256, emptyPatch))
                .build();
        return List.of(
                new Refusal(once(patches), ErrorCode.LIMIT_EXCEEDED),
                new Refusal(
                        once(PutConfigRequest.newBuilder()
                                .setName("yaml")
                                .setText(yaml)
                                .build()),
                        ErrorCode.LIMIT_EXCEEDED),
                new Refusal(once(RegisterPeerRequest.newBuilder().setPeer(peer).build()), ErrorCode.INVALID_REQUEST));
    }

    record Refusal(Episode episode, ErrorCode code) {}

    /** Products of limits that a short run is unlikely to generate. The first round omits the slowest repetitions. */
    List<Episode> products(int round) {
        Message getSmall = GetConfigRequest.newBuilder().setName("small").build();
        Message getLarge = GetConfigRequest.newBuilder().setName("large").build();
        PutConfigRequest text = PutConfigRequest.newBuilder()
                .setName("text")
                .setText(ConfigText.newBuilder().setContent(requests.text(500_000)))
                .build();
        Message longNodeId = DeltaDiscoveryRequest.newBuilder()
                .setNode(Node.newBuilder().setId(requests.text(900_000)))
                .build();
        Message manyConditions = WatchConfigRequest.newBuilder()
                .setName("small")
                .setLabelSelector(String.join(",", Collections.nCopies(2_000, "a")))
                .build();
        return List.of(
                episode(emptyPatch("large"), Transport.SESSION, Habit.READS, 150),
                episode(emptyPatch("dense"), Transport.GRPC_PORT, Habit.CANCELS, 100),
                episode(getLarge, anyTransport(), Habit.NEVER_READS, 1_000),
                episode(GetConfigRequest.newBuilder().setName("dense").build(), Transport.REST, Habit.READS, 20),
                episode(put("dense", Requests.denseDocument()), anyTransport(), Habit.READS, round == 0 ? 4 : 40),
                episode(watch("dense"), Transport.REST, Habit.NEVER_READS, round == 0 ? 20 : 1_000),
                episode(watch("large"), anyTransport(), Habit.NEVER_READS, 1_000),
                episode(watch("small"), Transport.GRPC_PORT, Habit.READS, 10_500),
                episode(text, anyTransport(), Habit.SENDS_MOST_OF_THE_REQUEST, round == 0 ? 150 : 700),
                episode(getSmall, Transport.GRPC_OVER_HTTPS, Habit.SENDS_AFTER_THE_DEADLINE, 250),
                episode(getSmall, Transport.SESSION, Habit.SENDS_AN_ODD_HEADER, 250),
                episode(getSmall, Transport.GRPC_PORT, Habit.SENDS_GARBAGE, 250),
                episode(longNodeId, Transport.GRPC_PORT, Habit.READS, round == 0 ? 20 : 300),
                episode(manyConditions, Transport.GRPC_PORT, Habit.READS, 2_000),
                subscriptions());
    }

    private Transport anyTransport() {
        return requests.pick(TRANSPORTS.subList(0, Transport.HTTP3.ordinal()));
    }

    private static Episode subscriptions() {
        List<Message> batches = new ArrayList<>();
        for (int batch = 0; batch < 10; batch++) {
            // One letter outside Latin-1 doubles the size of a name in the heap.
            String prefix = "\u0100" + "x".repeat(500) + batch;
            batches.add(DeltaDiscoveryRequest.newBuilder()
                    .setTypeUrl("type.googleapis.com/envoy.config.cluster.v3.Cluster")
                    .addAllResourceNamesSubscribe(
                            IntStream.range(0, 1_900).mapToObj(n -> prefix + n).toList())
                    .build());
        }
        return new Episode(method(batches.getFirst()), batches, Transport.GRPC_PORT, Habit.READS, 20);
    }

    private static PutConfigRequest put(String name, Struct document) {
        return PutConfigRequest.newBuilder().setName(name).setDocument(document).build();
    }

    private static PatchConfigRequest emptyPatch(String name) {
        return PatchConfigRequest.newBuilder()
                .setName(name)
                .setPatch(Struct.getDefaultInstance())
                .build();
    }

    private static Message watch(String name) {
        return WatchConfigRequest.newBuilder().setName(name).build();
    }

    private static Episode once(Message request) {
        return episode(request, Transport.GRPC_PORT, Habit.READS, 1);
    }

    private static Episode episode(Message request, Transport transport, Habit habit, int calls) {
        return new Episode(method(request), request, transport, habit, calls);
    }

    private static MethodDescriptor method(Message request) {
        return METHODS.stream()
                .filter(method -> method.getInputType() == request.getDescriptorForType())
                .findFirst()
                .orElseThrow();
    }
}
