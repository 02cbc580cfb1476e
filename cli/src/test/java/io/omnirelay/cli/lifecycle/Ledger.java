package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardMutationResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes to the registry, and remembers what it held at each revision. */
final class Ledger {
    private static final MutationOptions NONE = MutationOptions.getDefaultInstance();

    private final Supplier<MeshKitClient> home;
    private final Random random;
    private final Numbers numbers = new Numbers();

    /** Their revisions overlap if the quorum was rebuilt or rolled back. */
    private final List<Period> past = new ArrayList<>();

    /** The config documents, each with the number of the write that set it. */
    private Map<String, Integer> state = Map.of();

    /** A client of the second region while that is the primary. Its revisions are its own, and are not recorded. */
    private @Nullable Supplier<MeshKitClient> otherPrimary;

    private long since = 1;
    private long revision = 1;
    private long lastWrite;
    private int writes;

    /** The revisions {@code [first, last]}. */
    private record Period(long first, long last, Map<String, Integer> state) {}

    Ledger(Supplier<MeshKitClient> home, Random random) {
        this.home = home;
        this.random = random;
    }

    Map<String, Integer> state() {
        return state;
    }

    Numbers numbers() {
        return numbers;
    }

    long lastWrite() {
        return lastWrite;
    }

    private MeshKitClient client() {
        return otherPrimary == null ? home.get() : otherPrimary.get();
    }

    /** The second region has become the primary. */
    void failedOver(Supplier<MeshKitClient> primary) {
        past.add(new Period(since, revision, state));
        otherPrimary = primary;
    }

    /** The first region is the primary again. */
    void failedBack() {
        otherPrimary = null;
        since = readRevision();
        revision = since;
    }

    Map<String, Integer> read() {
        return read(client());
    }

    static Map<String, Integer> read(MeshKitClient quorum) {
        return quorum.config()
                .list(ListConfigRequest.getDefaultInstance())
                .collect(Collectors.toMap(ConfigDocument::getName, document ->
                        (int) document.getDocument().getFieldsOrThrow("write").getNumberValue()));
    }

    private long readRevision() {
        return client().call(QuorumServiceGrpc.getGetStateHashMethod(), GetStateHashRequest.getDefaultInstance())
                .getReadInfo()
                .getRevision();
    }

    /** Extends the present state over the revisions that other clients have added. */
    void catchUp() {
        revision = Math.max(revision, readRevision());
    }

    /** The states that the revision has had. */
    List<Map<String, Integer>> statesAt(long asked) {
        return periods()
                .filter(period -> period.first() <= asked && asked <= period.last())
                .map(Period::state)
                .toList();
    }

    private Stream<Period> periods() {
        return Stream.concat(past.stream(), Stream.of(new Period(since, revision, state)));
    }

    /** The last write is chosen most often. */
    long anyRevision() {
        List<Period> all = periods().toList();
        Period period = all.get(random.nextInt(all.size()));
        if (lastWrite > 0 && random.nextBoolean()) {
            return lastWrite;
        }
        return random.nextBoolean() ? period.first() : period.last();
    }

    private void begin(long first, Map<String, Integer> next) {
        past.add(new Period(since, revision, state));
        since = first;
        revision = first;
        state = next;
    }

    void write() {
        Map<String, Integer> next = new TreeMap<>(state);
        String name = "doc-" + random.nextInt(4);
        MutationResult result;
        if (next.containsKey(name) && random.nextInt(3) == 0) {
            next.remove(name);
            result = client().config().delete(name, NONE).getResult();
        } else {
            next.put(name, ++writes);
            Struct patch = Struct.newBuilder()
                    .putFields(
                            "write", Value.newBuilder().setNumberValue(writes).build())
                    .build();
            result = client().config().patch(name, patch, NONE).getResult();
        }
        if (otherPrimary != null) {
            state = next;
            return;
        }
        lastWrite = result.getRevision();
        numbers.issued("revision", lastWrite);
        revision = lastWrite - 1;
        begin(lastWrite, next);
    }

    /** A restore or recovery has put that state in place. */
    void replaced(Map<String, Integer> next) {
        begin(readRevision(), next);
        numbers.fenced(true);
        numbers.issued("revision", revision);
    }

    /** The data was replaced by hand, so revisions start again. */
    void reverted(Map<String, Integer> next) {
        begin(readRevision(), next);
        numbers.fenced(false);
        numbers.forgetThoseAboveTheClock();
    }

    /** The documents are as expected, a lease is granted, and its fencing token and an owner epoch are new. */
    void check() {
        assertThat(read()).as("the config documents").isEqualTo(state);
        issueNumbers(client(), this::changed);
    }

    /** Takes a fencing token and an owner epoch from a quorum whose changes will be discarded. */
    void issueNumbers(MeshKitClient quorum) {
        issueNumbers(quorum, result -> {});
    }

    private void issueNumbers(MeshKitClient quorum, Consumer<MutationResult> onChange) {
        String name = "p" + ++writes;
        onChange.accept(quorum.call(
                        PeerServiceGrpc.getRegisterPeerMethod(),
                        RegisterPeerRequest.newBuilder()
                                .setPeer(Peer.newBuilder().setId(name))
                                .build())
                .getResult());
        Shard shard = Shard.newBuilder()
                .setNamespace("n")
                .setShardId("s")
                .setOwnerNodeId(name)
                .build();
        ShardMutationResponse owned = quorum.shards().upsert(shard, NONE);
        onChange.accept(owned.getResult());
        numbers.issued("owner epoch", owned.getShard().getOwnerEpoch());
        CampaignResponse elected = quorum.call(
                LeadershipServiceGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setScope(name)
                        .setCandidateId(name)
                        .setTtl(Durations.fromSeconds(600))
                        .build());
        onChange.accept(elected.getResult());
        numbers.issued("fencing token", elected.getFencingToken());
        // A restore would wait for the leader.
        onChange.accept(quorum.call(
                        LeadershipServiceGrpc.getResignMethod(),
                        ResignRequest.newBuilder()
                                .setScope(name)
                                .setCandidateId(name)
                                .setLeaseId(elected.getLeaseId())
                                .build())
                .getResult());
    }

    private void changed(MutationResult result) {
        if (otherPrimary == null) {
            revision = result.getRevision();
            numbers.issued("revision", revision);
        }
    }
}
