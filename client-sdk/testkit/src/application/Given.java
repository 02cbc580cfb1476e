package docs;

import io.meshkit.client.InformerHandler;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.OwnedShard;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Shard;
import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import java.util.concurrent.CompletableFuture;

/** What the examples of the docs take for granted. */
class Given {
    String[] args;
    MeshKitClient client;
    MeterRegistry meterRegistry;
    OpenTelemetry openTelemetry;
    InformerHandler<Peer> handler;
    Consumers consumers;

    /** Works on shards. */
    interface Consumers {
        void start(OwnedShard shard);

        CompletableFuture<?> finish(OwnedShard shard);

        void stop(OwnedShard shard);
    }

    Shard next() {
        return Shard.getDefaultInstance();
    }

    void sendInvoices(long fencingToken) {}

    void exportOrders(long fencingToken) {}
}
