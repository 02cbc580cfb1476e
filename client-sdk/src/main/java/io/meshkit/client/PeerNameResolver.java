package io.meshkit.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.WatchPeersRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver that supplies a channel with the addresses of the peers (service instances) that have one role.
 * It watches them in the registry, and prefers those in the caller's zone and region. {@link PeerNameResolverProvider}
 * creates it.
 */
final class PeerNameResolver extends NameResolver {
    private static final String TRANSPORT = "grpc";

    private final MeshKitClient client;
    private final String role;
    private final String region;
    private final String zone;
    private @Nullable Informer<Peer> informer;
    private @Nullable PeerPicker picker;
    private @Nullable List<String> lastAddresses;

    PeerNameResolver(MeshKitClient client, String role, String region, String zone) {
        this.client = client;
        this.role = role;
        this.region = region;
        this.zone = zone;
    }

    /** Returns the name against which certificates are verified, unless the channel overrides it. */
    @Override
    public String getServiceAuthority() {
        return role;
    }

    @Override
    public synchronized void start(Listener2 listener) {
        informer = Informer.peers(
                        client, WatchPeersRequest.newBuilder().setRole(role).build())
                .onRefused(refusal -> reportUnlessSynced(listener, refusal))
                .handler(new Handler(listener))
                .start();
        // Select the peers that have a gRPC endpoint, preferring nearby ones.
        picker = PeerPicker.of(informer).near(region, zone).speaking(TRANSPORT);
    }

    /** Fails the channel's calls until the peers are known. Afterwards the last addresses stay in use. */
    private synchronized void reportUnlessSynced(Listener2 listener, RegistryException refusal) {
        if (lastAddresses == null) {
            listener.onError(unknownPeers(refusal));
        }
    }

    private Status unknownPeers(RegistryException cause) {
        return Status.UNAVAILABLE
                .withDescription("failed to load the peers with the role " + role + " from the registry")
                .withCause(cause);
    }

    /** Notifies the channel of the peers, if they have changed. */
    private synchronized void notifyChannel(Listener2 listener) {
        if (informer == null || picker == null || !informer.hasSynced()) {
            return;
        }
        List<String> addresses = picker.candidates().stream()
                .flatMap(PeerNameResolver::addresses)
                .toList();
        if (addresses.equals(lastAddresses)) {
            return;
        }
        lastAddresses = addresses;
        List<EquivalentAddressGroup> groups =
                addresses.stream().map(PeerNameResolver::toAddressGroup).toList();
        listener.onResult(ResolutionResult.newBuilder()
                .setAddressesOrError(
                        groups.isEmpty()
                                ? StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("no peer with the role " + role
                                        + " and a " + TRANSPORT + " endpoint is available"))
                                : StatusOr.fromValue(groups))
                .build());
    }

    private static Stream<String> addresses(Peer peer) {
        return peer.getEndpointsList().stream()
                .filter(endpoint -> endpoint.getTransport().equals(TRANSPORT))
                .map(PeerEndpoint::getAddress);
    }

    /** Parses a host:port that the registry has already validated. */
    private static EquivalentAddressGroup toAddressGroup(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        return new EquivalentAddressGroup(new InetSocketAddress(
                bracketed ? host.substring(1, host.length() - 1) : host,
                Integer.parseInt(address.substring(colon + 1))));
    }

    @Override
    public synchronized void shutdown() {
        if (informer != null) {
            informer.close();
            informer = null;
        }
    }

    private final class Handler implements InformerHandler<Peer> {
        private final Listener2 listener;

        Handler(Listener2 listener) {
            this.listener = listener;
        }

        @Override
        public void added(String name, Peer record) {
            notifyChannel(listener);
        }

        @Override
        public void updated(String name, Peer before, Peer after) {
            notifyChannel(listener);
        }

        @Override
        public void deleted(String name, Peer before) {
            notifyChannel(listener);
        }

        @Override
        public void synced(long revision) {
            notifyChannel(listener);
        }

        @Override
        public void closed(@Nullable RegistryException failure) {
            if (failure != null) {
                listener.onError(unknownPeers(failure));
            }
        }
    }
}
