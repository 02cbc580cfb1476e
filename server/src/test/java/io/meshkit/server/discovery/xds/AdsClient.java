package io.meshkit.server.discovery.xds;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryResponse;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.envoyproxy.envoy.service.discovery.v3.Resource;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.meshkit.server.process.TestQuorum;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** One xDS stream of either variant, by Envoy's generated stubs, driven step by step. Types are named by their labels. */
public final class AdsClient implements AutoCloseable {
    /** How the client describes itself; a test may change it before the first request. */
    public final Node.Builder node = Node.newBuilder()
            .setId("proxy-1")
            .setLocality(io.envoyproxy.envoy.config.core.v3.Locality.newBuilder()
                    .setRegion("eu")
                    .setZone("a"));

    /** The versions of all resources that a delta stream has brought. The first request of a type offers them. */
    private final Map<ResourceType, Map<String, String>> versions = new HashMap<>();

    private final BlockingQueue<Object> arrived = new LinkedBlockingQueue<>();
    private final Map<ResourceType, List<String>> names = new HashMap<>();
    private final Map<ResourceType, String> nonces = new HashMap<>();
    private final Map<ResourceType, TreeMap<String, Message>> held = new HashMap<>();
    private final StreamObserver<DiscoveryRequest> whole;
    private final StreamObserver<DeltaDiscoveryRequest> delta;

    /** @param holds what the client has of the type afterwards, by name */
    public record Response(Map<String, Message> brings, Map<String, Message> holds) {
        /** The ports of a cluster's endpoints, by priority. */
        public String ports(String cluster) {
            TreeMap<Integer, TreeSet<Integer>> ports = new TreeMap<>();
            ((ClusterLoadAssignment) holds.get(cluster))
                    .getEndpointsList()
                    .forEach(place -> place.getLbEndpointsList()
                            .forEach(each -> ports.computeIfAbsent(place.getPriority(), unused -> new TreeSet<>())
                                    .add(each.getEndpoint()
                                            .getAddress()
                                            .getSocketAddress()
                                            .getPortValue())));
            return ports.toString();
        }
    }

    public AdsClient(Channel channel, String token, boolean isDelta) {
        // Without a deadline, the stream would get the 20 s of a single call.
        var stub = TestQuorum.as(token, AggregatedDiscoveryServiceGrpc.newStub(channel))
                .withDeadlineAfter(1, TimeUnit.HOURS);
        whole = isDelta ? null : stub.streamAggregatedResources(receiver());
        delta = isDelta ? stub.deltaAggregatedResources(receiver()) : null;
    }

    private <R> StreamObserver<R> receiver() {
        return new StreamObserver<>() {
            @Override
            public void onNext(R response) {
                arrived.add(response);
            }

            @Override
            public void onError(Throwable failure) {
                arrived.add(Status.fromThrowable(failure));
            }

            @Override
            public void onCompleted() {
                arrived.add(Status.OK);
            }
        };
    }

    private static ResourceType type(String label) {
        return ResourceType.valueOf(label.toUpperCase(Locale.ROOT));
    }

    private Map<String, String> versionsOf(ResourceType type) {
        return versions.computeIfAbsent(type, unused -> new HashMap<>());
    }

    /** Takes over the versions of an earlier stream, as a client does when it reconnects. */
    public AdsClient resume(AdsClient earlier) {
        earlier.versions.forEach((type, known) -> versionsOf(type).putAll(known));
        return this;
    }

    public AdsClient want(String label, String... wanted) {
        ResourceType type = type(label);
        List<String> now = List.of(wanted);
        List<String> before = Objects.requireNonNullElse(names.put(type, now), List.of());
        if (delta == null) {
            answer(label, null);
        } else {
            delta.onNext(DeltaDiscoveryRequest.newBuilder()
                    .setNode(node)
                    .setTypeUrl(type.url)
                    .putAllInitialResourceVersions(held.containsKey(type) ? Map.of() : versionsOf(type))
                    .addAllResourceNamesSubscribe(
                            now.stream().filter(name -> !before.contains(name)).toList())
                    .addAllResourceNamesUnsubscribe(
                            before.stream().filter(name -> !now.contains(name)).toList())
                    .build());
        }
        return this;
    }

    /** @param refusal null: accepts the last response of the type */
    public void answer(String label, String refusal) {
        ResourceType type = type(label);
        var error = Optional.ofNullable(refusal)
                .map(why -> com.google.rpc.Status.newBuilder().setMessage(why).build());
        if (delta == null) {
            var request = DiscoveryRequest.newBuilder()
                    .setNode(node)
                    .setTypeUrl(type.url)
                    .setResponseNonce(nonces.getOrDefault(type, ""))
                    .addAllResourceNames(names.get(type));
            error.ifPresent(request::setErrorDetail);
            whole.onNext(request.build());
        } else {
            var request =
                    DeltaDiscoveryRequest.newBuilder().setTypeUrl(type.url).setResponseNonce(nonces.get(type));
            error.ifPresent(request::setErrorDetail);
            delta.onNext(request.build());
        }
    }

    public Response accept(String label) throws InterruptedException {
        Response response = next(label);
        answer(label, null);
        return response;
    }

    /** The next response, which must be of that type. */
    public Response next(String label) throws InterruptedException {
        ResourceType type = type(label);
        TreeMap<String, Message> holds = held.computeIfAbsent(type, unused -> new TreeMap<>());
        Object next = arrived.take();
        List<Any> resources;
        if (next instanceof DiscoveryResponse response && response.getTypeUrl().equals(type.url)) {
            nonces.put(type, response.getNonce());
            holds.keySet().removeIf(name -> type.isRoot());
            resources = response.getResourcesList();
        } else if (next instanceof DeltaDiscoveryResponse response
                && response.getTypeUrl().equals(type.url)) {
            nonces.put(type, response.getNonce());
            response.getRemovedResourcesList().forEach(holds::remove);
            response.getResourcesList().forEach(each -> versionsOf(type).put(each.getName(), each.getVersion()));
            resources = response.getResourcesList().stream()
                    .map(Resource::getResource)
                    .toList();
        } else {
            throw new AssertionError("not " + label + ": " + next);
        }
        Map<String, Message> brings = resources.stream()
                .map(EnvoyRules::checked)
                .collect(Collectors.toMap(
                        each -> (String)
                                each.getField(each.getDescriptorForType().findFieldByNumber(1)),
                        each -> each));
        holds.putAll(brings);
        return new Response(brings, Map.copyOf(holds));
    }

    /** The end of the stream, which must be what comes next. */
    public Status.Code end() throws InterruptedException {
        return ((Status) arrived.take()).getCode();
    }

    @Override
    public void close() {
        (delta == null ? whole : delta).onError(Status.CANCELLED.asException());
    }
}
