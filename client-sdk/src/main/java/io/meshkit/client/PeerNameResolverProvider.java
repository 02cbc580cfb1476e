package io.meshkit.client;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Lets gRPC channels discover peers (service instances) by role. The target {@code meshkit:///orders} resolves to the
 * {@code grpc} endpoints of all available peers with the role {@code orders}, and is updated as they change.
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry().register(new PeerNameResolverProvider(client, "eu", "eu-1a"));
 * ManagedChannelBuilder.forTarget("meshkit:///orders").defaultLoadBalancingPolicy("round_robin")
 * }</pre>
 */
public final class PeerNameResolverProvider extends NameResolverProvider {
    private static final String SCHEME = "meshkit";

    /** gRPC's default priority for name resolvers. */
    private static final int PRIORITY = 5;

    private final MeshKitClient client;
    private final String region;
    private final String zone;

    public PeerNameResolverProvider(MeshKitClient client) {
        this(client, "", "");
    }

    /** Creates a provider that prefers nearby peers, like {@link PeerPicker#near}. */
    public PeerNameResolverProvider(MeshKitClient client, String region, String zone) {
        this.client = client;
        this.region = region;
        this.zone = zone;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!SCHEME.equals(target.getScheme())) {
            return null;
        }
        String path = target.getPath() == null ? "" : target.getPath();
        String role = path.startsWith("/") ? path.substring(1) : path;
        if (role.isEmpty()) {
            throw new IllegalArgumentException(
                    "the target " + target + " has no role; expected meshkit:///ROLE, such as meshkit:///orders");
        }
        return new PeerNameResolver(client, role, region, zone);
    }
}
