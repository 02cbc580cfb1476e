import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.Shard;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Creates shards at a steady rate. Arguments: context, records, seconds. Prints when the first were written, in Unix seconds. */
public class Fill {
    private static final int PER_TRANSACTION = 100;

    public static void main(String[] args) throws InterruptedException {
        int records = Integer.parseInt(args[1]);
        Duration each = Duration.ofSeconds(Long.parseLong(args[2])).dividedBy(records);
        CallSettings patient = CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(1));
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(Path.of(args[0])))) {
            Instant first = null;
            for (int made = 0; made < records; ) {
                TransactRequest.Builder request = TransactRequest.newBuilder();
                while (made < records && request.getOperationsCount() < PER_TRANSACTION) {
                    request.addOperationsBuilder()
                            .getUpsertShardBuilder()
                            .setShard(Shard.newBuilder()
                                    .setNamespace("ns-" + made / 10_000)
                                    .setShardId("s-" + made++));
                }
                client.call(TransactionServiceGrpc.getTransactMethod(), request.build(), patient);
                first = first == null ? Instant.now() : first;
                Thread.sleep(Duration.between(Instant.now(), first.plus(each.multipliedBy(made))));
            }
            System.out.println(first.getEpochSecond());
        }
    }
}
