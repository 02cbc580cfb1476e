import com.google.protobuf.Duration;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.TransactionOperation;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the records that the registry should hold from their numbers, which are in key order. Each peer owns ten
 * shards, a role has about 100 peers, and a namespace has 1,000 shards.
 *
 * @param percent the size, relative to the registry's limits
 * @param changed if true, each watched owner has lost one shard to the next owner, another of its shards is deleted,
 *     and one peer of each role has a new version
 */
record Mesh(int percent, boolean changed) {
    /** Long enough that the peers need no keep-alives. */
    private static final Duration LEASE_TTL = Duration.newBuilder().setSeconds(86_400).build();

    /** Includes the reserve of 1%, which a principal must use up before it is refused. */
    int peerCount() {
        return percent * 1_010;
    }

    int shardCount() {
        return 10 * peerCount();
    }

    int roleCount() {
        return percent * 10;
    }

    /** Half of the watches select the shards of one owner each, and the others select the peers of a role. */
    int watchedOwnerCount() {
        return percent * 50;
    }

    Peer peer(int number) {
        Peer.Builder peer = Peer.newBuilder()
                .setId(name("peer", number))
                .setRole(name("role", number % roleCount()))
                .setRegion(name("region", number % 7))
                .setMeshVersion(changed && number < roleCount() ? "2.0.0" : "1.0.0")
                .setStatus(PeerStatus.PEER_STATUS_ALIVE)
                .setMeta(RecordMeta.newBuilder().putLabels("rack", name("rack", number % 97)))
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("grpc").setAddress("h" + number + ".invalid:443"));
        peer.getLeaseBuilder().setTtl(LEASE_TTL);
        return peer.build();
    }

    /** Returns null if the shard is deleted. */
    Shard shard(int number) {
        int owner = number % peerCount();
        if (changed && number < watchedOwnerCount()) {
            owner++;
        } else if (changed && owner < watchedOwnerCount() && number / peerCount() == 9) {
            return null;
        }
        return Shard.newBuilder()
                .setNamespace(name("namespace", number / 1_000))
                .setShardId(name("shard", number))
                .setOwnerNodeId(name("peer", owner))
                .setStrategyId("rendezvous")
                .setStatus(ShardStatus.SHARD_STATUS_ACTIVE)
                .setCapacityHint(number)
                .setMeta(RecordMeta.newBuilder().putLabels("tenant", name("tenant", number % 997)))
                .build();
    }

    Stream<Peer> peers() {
        return IntStream.range(0, peerCount()).mapToObj(this::peer);
    }

    Stream<Shard> shards() {
        return IntStream.range(0, shardCount()).mapToObj(this::shard).filter(Objects::nonNull);
    }

    /** Pads the number to seven digits, so that names sort as their numbers do. */
    static String name(String prefix, int number) {
        return prefix + "-" + Integer.toString(10_000_000 + number).substring(1);
    }

    /** Removes the fields whose values the registry chooses. */
    static Peer content(Peer peer) {
        Peer.Builder content = peer.toBuilder().setMeta(labels(peer.getMeta())).clearAdminState();
        content.getLeaseBuilder().clearId().clearGrantedAt();
        return content.build();
    }

    static Shard content(Shard shard) {
        return shard.toBuilder().setMeta(labels(shard.getMeta())).clearChecksum().clearOwnerEpoch().build();
    }

    private static RecordMeta labels(RecordMeta meta) {
        return RecordMeta.newBuilder().putAllLabels(meta.getLabelsMap()).build();
    }

    static TransactionOperation put(Peer peer) {
        TransactionOperation.Builder operation = TransactionOperation.newBuilder();
        operation.getRegisterPeerBuilder().setPeer(peer).setLeaseTtl(LEASE_TTL).setReplace(true);
        return operation.build();
    }

    static TransactionOperation put(Shard shard) {
        TransactionOperation.Builder operation = TransactionOperation.newBuilder();
        operation.getUpsertShardBuilder().setShard(shard);
        return operation.build();
    }

    static TransactionOperation delete(Shard shard) {
        TransactionOperation.Builder operation = TransactionOperation.newBuilder();
        operation.getDeleteShardBuilder().setNamespace(shard.getNamespace()).setShardId(shard.getShardId());
        return operation.build();
    }
}
