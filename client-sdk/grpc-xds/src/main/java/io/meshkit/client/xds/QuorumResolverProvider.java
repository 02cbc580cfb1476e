package io.meshkit.client.xds;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver that resolves {@code meshkit:///HOST:PORT,HOST:PORT} to the nodes of a registry quorum. An xDS
 * bootstrap file uses this target as its single xDS server. Listing the nodes as separate xDS servers would not work:
 * gRPC does not fail over from a dead server while all the resources that it needs are cached.
 */
public final class QuorumResolverProvider extends NameResolverProvider {
    private static final String SCHEME = "meshkit";

    /** Sends each new stream to the next node, because a partitioned node still accepts connections. */
    private static final Map<String, ?> ROUND_ROBIN_CONFIG =
            Map.of("loadBalancingConfig", List.of(Map.of("round_robin", Map.of())));

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!SCHEME.equals(target.getScheme())) {
            return null;
        }
        List<URI> nodes = Stream.of(
                        String.valueOf(target.getPath()).replaceFirst("/", "").split(",", -1))
                .map(node -> URI.create("//" + node + "/"))
                .toList();
        if (nodes.stream().anyMatch(node -> node.getHost() == null || node.getPort() < 1 || node.getPort() > 65_535)) {
            throw new IllegalArgumentException(
                    "invalid target " + target + "; expected meshkit:///HOST:PORT,HOST:PORT");
        }
        return new QuorumResolver(nodes, args);
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** Returns a priority below that of DNS, which remains the resolver for targets without a scheme. */
    @Override
    protected int priority() {
        return 0;
    }

    private static final class QuorumResolver extends NameResolver {
        private final List<URI> nodes;
        private final NameResolver.Args args;
        private final RefusalLogger refusalLogger = new RefusalLogger();
        private NameResolver.@Nullable Listener2 listener;

        QuorumResolver(List<URI> nodes, NameResolver.Args args) {
            this.nodes = nodes;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return nodes.getFirst().getAuthority();
        }

        @Override
        public void start(Listener2 resolverListener) {
            listener = resolverListener;
            refresh();
        }

        @Override
        public void refresh() {
            Listener2 resolverListener = Objects.requireNonNull(listener);
            Objects.requireNonNull(args.getOffloadExecutor()).execute(() -> {
                List<EquivalentAddressGroup> addresses =
                        nodes.stream().flatMap(QuorumResolver::lookUp).toList();
                if (addresses.isEmpty()) {
                    resolverListener.onError(
                            Status.UNAVAILABLE.withDescription("cannot resolve the host name of any node: " + nodes));
                } else {
                    ConfigOrError config = args.getServiceConfigParser().parseServiceConfig(ROUND_ROBIN_CONFIG);
                    resolverListener.onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(addresses))
                            .setServiceConfig(config)
                            .setAttributes(refusalLogger.asAttributes(Objects.requireNonNull(config.getConfig())))
                            .build());
                }
            });
        }

        private static Stream<EquivalentAddressGroup> lookUp(URI node) {
            // Each node's TLS certificate names only that node, so verify each address against its own host name.
            Attributes authorityOverride = Attributes.newBuilder()
                    .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, node.getAuthority())
                    .build();
            try {
                return Stream.of(InetAddress.getAllByName(node.getHost()))
                        .map(ip -> new EquivalentAddressGroup(
                                new InetSocketAddress(ip, node.getPort()), authorityOverride));
            } catch (UnknownHostException e) {
                return Stream.of();
            }
        }

        @Override
        public void shutdown() {}
    }
}
