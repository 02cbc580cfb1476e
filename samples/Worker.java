import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.ShardOwner;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The README's program, which shares the shards of "orders" with the other processes that run it. */
public class Worker {
    public static void main(String[] args) throws Exception {
        if (args.length != 1) {
            System.err.println("Pass the folder that `omnirelay mesh access grant --context-out` has written.");
            System.exit(2);
        }

        MeshKitClient client = MeshKitClient.open(ClientContext.load(Path.of(args[0])));
        ShardOwner owner = client.own("orders", new ShardHandler() {
            public void acquired(OwnedShard shard) { System.out.println("acquired " + shard.id()); }
            public void lost(OwnedShard shard) { System.out.println("lost " + shard.id()); }
            public CompletionStage<?> released(OwnedShard shard) {
                System.out.println("released " + shard.id());
                return CompletableFuture.completedFuture(null);    // The next worker starts when this completes.
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(owner::close));

        // The SDK's threads do not keep the JVM running.
        Thread.currentThread().join();
    }
}
