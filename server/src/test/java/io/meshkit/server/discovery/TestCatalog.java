package io.meshkit.server.discovery;

import io.meshkit.domain.Commands;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;

/** Makes catalogs for the tests of other packages. */
public final class TestCatalog {
    private TestCatalog() {}

    public static Catalog of(Peer... peers) {
        try (FakeReplica replica = new FakeReplica()) {
            CatalogChanges changes = new CatalogChanges();
            for (Peer peer : peers) {
                RegisterPeerRequest request =
                        RegisterPeerRequest.newBuilder().setPeer(peer).build();
                replica.apply(Commands.withRequestId(Commands.wrap(request, "ann"), peer.getId()));
                changes.peers.add(peer.getId());
            }
            Catalog catalog = new Catalog();
            try (StoreSnapshot view = replica.snapshot()) {
                catalog.update(view, changes);
            }
            return catalog;
        }
    }
}
