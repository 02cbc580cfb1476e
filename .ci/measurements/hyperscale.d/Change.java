import com.google.protobuf.Message;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Shard;
import io.meshkit.v1.TransactionOperation;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A change of one peer or shard. Null stands for a shard that does not exist. */
record Change(Message before, Message after) {
    static List<Change> between(Mesh from, Mesh to) {
        return Stream.concat(
                        IntStream.range(0, from.peerCount()).mapToObj(n -> new Change(from.peer(n), to.peer(n))),
                        IntStream.range(0, from.shardCount()).mapToObj(n -> new Change(from.shard(n), to.shard(n))))
                .filter(change -> !Objects.equals(change.before, change.after))
                .toList();
    }

    Change reversed() {
        return new Change(after, before);
    }

    TransactionOperation operation() {
        if (after == null) {
            return Mesh.delete((Shard) before);
        }
        return after instanceof Peer peer ? Mesh.put(peer) : Mesh.put((Shard) after);
    }
}
