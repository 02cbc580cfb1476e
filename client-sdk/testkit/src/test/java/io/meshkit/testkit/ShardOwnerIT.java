package io.meshkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.BlockingShardHandler;
import io.meshkit.client.Informer;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ShardOwner;
import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.client.ShardRoute;
import io.meshkit.testing.Await;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.Worker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@RegistryTest
@Timeout(120)
class ShardOwnerIT {
    private static final int SHARDS = 40;
    private static final MutationOptions NO_OPTIONS = MutationOptions.getDefaultInstance();

    /** What a process was notified of. */
    static final class Notifications implements BlockingShardHandler {
        private final BlockingQueue<OwnedShard> got = new LinkedBlockingQueue<>();
        private final BlockingQueue<OwnedShard> lost = new LinkedBlockingQueue<>();

        @Override
        public void acquired(OwnedShard shard) {
            got.add(shard);
        }

        @Override
        public void release(OwnedShard shard) {
            assertThat(Thread.currentThread().isVirtual())
                    .as("needs a carrier, which may all be busy")
                    .isFalse();
            assertThat(shard.isOwned()).isTrue();
        }

        @Override
        public void lost(OwnedShard shard) {
            lost.add(shard);
        }
    }

    private static ShardOwner own(MeshKitClient client, String nodeId, Notifications reported) {
        // A busy machine must not look like a lost lease, or like a handler that does not stop.
        return client.own(
                "orders",
                reported,
                ShardOwnerOptions.DEFAULT
                        .withNodeId(nodeId)
                        .withEndpoint("grpc", "localhost:7001")
                        .withLeaseTtl(Duration.ofMinutes(1))
                        .withCloseWithin(Duration.ofMinutes(1)));
    }

    private static void createShards(MeshKitClient client) {
        for (int i = 0; i < SHARDS; i++) {
            Shard shard = Shard.newBuilder()
                    .setNamespace("orders")
                    .setShardId("s" + i)
                    .build();
            client.shards().upsert(shard, NO_OPTIONS);
        }
    }

    private static Optional<ShardRoute> route(MeshKitClient client, OwnedShard shard) {
        return client.route("orders", shard.id());
    }

    @Test
    void closedWorker_handsItsShardsOver_andCanWriteNoMore(TestRegistry registry, MeshKitClient client)
            throws Exception {
        createShards(client);
        WatchRequest all = WatchRequest.getDefaultInstance();
        try (MeshKitClient other = registry.newClient();
                Informer<Worker> workers = Informer.workers(client, all).start();
                Informer<RebalancePolicy> policies =
                        Informer.rebalancePolicies(client, all).start()) {
            Notifications reportedA = new Notifications();
            ShardOwner a = own(client, "a", reportedA);
            Await.every(20).until(() -> a.shards().size() == SHARDS);
            OwnedShard shard = reportedA.got.take();
            Await.every(20).until(() -> route(client, shard).isPresent());
            assertThat(route(client, shard)).hasValueSatisfying(route -> {
                assertThat(route.nodeId()).isEqualTo("a");
                assertThat(route.epoch()).isEqualTo(shard.epoch());
                assertThat(route.address("grpc")).contains("localhost:7001");
            });
            MutationOptions guarded = shard.guarded(NO_OPTIONS);
            client.shards().upsert(shard.record().toBuilder().setCapacityHint(2).build(), guarded);

            ShardOwner b = own(other, "b", new Notifications());
            Await.every(20).until(() -> workers.get("orders/b").isPresent());
            assertThat(client.workers().get("orders", "b"))
                    .isEqualTo(workers.get("orders/b").orElseThrow());
            Await.every(20).until(() -> policies.get("orders").isPresent());
            assertThat(client.rebalancing().status("orders"))
                    .singleElement()
                    .satisfies(status -> assertThat(status.getShards()).isEqualTo(SHARDS));
            a.close();
            assertThat(a.state()).isEqualTo(ShardOwner.State.CLOSED);
            Await.every(20).until(() -> b.shards().size() == SHARDS);
            assertThat(reportedA.lost).isEmpty();
            assertThat(shard.isOwned()).isFalse();
            assertThatThrownBy(() -> client.shards().upsert(shard.record(), guarded))
                    .isInstanceOfSatisfying(
                            RegistryException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.STALE_FENCING_TOKEN));
            Await.every(20)
                    .until(() -> route(client, shard)
                            .filter(to -> to.nodeId().equals("b"))
                            .isPresent());
            b.close();
        }
    }

    @Test
    void lostLease_costsTheShards_andTheyComeBack(TestRegistry registry, MeshKitClient client) throws Exception {
        createShards(client);
        Notifications reported = new Notifications();
        try (ShardOwner owner = own(client, "a", reported)) {
            Await.every(20).until(() -> owner.shards().size() == SHARDS);
            registry.advance(Duration.ofMinutes(2));
            Await.every(20)
                    .until(() ->
                            reported.got.size() >= 2 * SHARDS && owner.shards().size() == SHARDS);
        }
    }

    @Test
    void owners_shareAPeer_andAKeyHasTheSameShardEverywhere(TestRegistry registry, MeshKitClient client)
            throws Exception {
        createShards(client);
        try (ShardOwner orders = client.own("orders", new Notifications());
                ShardOwner billing = client.own("billing", new Notifications());
                MeshKitClient other = registry.newClient()) {
            assertThat(orders.nodeId()).isEqualTo(billing.nodeId());
            Await.every(20)
                    .until(() -> orders.shards().size() == SHARDS && billing.state() == ShardOwner.State.WORKING);
            assertThat(client.router("orders").shardOf("customer-17"))
                    .isPresent()
                    .isEqualTo(other.router("orders").shardOf("customer-17"));
            assertThat(client.route("billing", "customer-17")).isEmpty();
        }
    }
}
