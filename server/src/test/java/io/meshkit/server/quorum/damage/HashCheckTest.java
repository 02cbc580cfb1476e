package io.meshkit.server.quorum.damage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.rows.Tables;
import io.meshkit.internal.v1.HashAtResponse;
import io.meshkit.internal.v1.HashNodeServiceGrpc;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.server.quorum.damage.HashCheck.Result;
import io.meshkit.server.runtime.calls.FakeMembers;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HashCheckTest {
    private final List<Node> nodes = new ArrayList<>();
    private final Reports reports = new Reports();
    private Runnable beforeEachCall = () -> {};

    /** The state of a member. */
    private static final class Node {
        final MemoryStore store = MemoryStore.create(AppliedRow.addTableTo(RegistryStateMachine.TABLES));
        final NodeId id;
        final String description;
        final ContentHashes hashes;

        Node(int number, String description) {
            this.id = new NodeId("node-" + number);
            this.description = description;
            this.hashes = new ContentHashes(store::snapshot, description.contains("newer") ? "2" : "1", 20);
            store.write(
                    new WriteBatch().put(Tables.RECORDS, new byte[] {1}, new byte[] {(byte) description.charAt(0)}));
            apply(1);
        }

        long applied() {
            return AppliedRow.read(store).index();
        }

        void apply(long index) {
            WriteBatch batch = new WriteBatch().put(Tables.RECORDS, new byte[] {2}, ("" + index).getBytes(UTF_8));
            AppliedRow.put(batch, new LogPosition(description.contains("term") ? 2 : 1, index));
            store.write(batch);
        }
    }

    /** Each word is a voter, beginning with the one that checks. Its first letter stands for its records. */
    @ParameterizedTest
    @CsvSource({
        "a a a, AGREED",
        "a a down, AGREED",
        "a a-newer down, AGREED",
        "a, INCONCLUSIVE",
        "a down down, INCONCLUSIVE",
        "a b-term b-term, INCONCLUSIVE",
        "a a b, DISPUTED",
        "a b, DISPUTED",
        "a b c, DISPUTED",
        "a b down, DISPUTED",
        "a b b-newer, DISPUTED",
        "a-newer b b, DISPUTED",
        "a a b b, DISPUTED",
        "a b b down down, DISPUTED",
        "a b b, OUTVOTED",
        "a a b b b, OUTVOTED"
    })
    void onlyAMajorityOfTheSameVersion_makesItCorruption(String members, Result expected) {
        assertThat(checkOf(members).check()).isEqualTo(expected);

        assertThat(reports.causes)
                .hasSize(expected == Result.OUTVOTED ? 1 : 0)
                .allMatch(cause -> cause instanceof CorruptionException);
    }

    @Test
    void differenceThatDoesNotRepeat_isNotCorruption() {
        HashCheck check = checkOf("a b b");
        AtomicInteger calls = new AtomicInteger();
        beforeEachCall = () -> {
            if (calls.incrementAndGet() > nodes.size()) {
                nodes.getFirst().store.write(new WriteBatch().put(Tables.RECORDS, new byte[] {1}, new byte[] {'b'}));
            }
        };

        assertThat(check.check()).isEqualTo(Result.AGREED);
        assertThat(reports.causes).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"a a a, AGREED", "a b b, OUTVOTED"})
    void membersAlwaysPastTheAppliedEntry_areComparedAtALaterOne(String members, Result expected) {
        checkOf(members);
        // Ten entries are applied while a call travels, and more while the member waits.
        HashCheck check = check((member, index) -> {
            Node node = node(member);
            node.apply(Math.max(node.applied() + 10, index));
            return CompletableFuture.completedFuture(node.hashes.hashAt(index));
        });

        assertThat(check.check()).isEqualTo(expected);
    }

    @Test
    void entryAppliedWhileTheCallerWaits_isHashedAlthoughMoreFollow() {
        Node expected = new Node(1, "a");
        expected.apply(5);
        Node node = new Node(2, "a");
        AtomicInteger snapshots = new AtomicInteger();
        ContentHashes hashes = new ContentHashes(
                () -> {
                    StoreSnapshot view = node.store.snapshot();
                    snapshots.incrementAndGet();
                    return view;
                },
                "1",
                60_000);
        CompletableFuture<HashAtResponse> answer = CompletableFuture.supplyAsync(() -> hashes.hashAt(5));
        Await.until(() -> snapshots.get() == 1);

        for (long index = 2; index < 10; index++) {
            node.apply(index);
            hashes.onStateReplaced(index);
        }

        assertThat(answer.join()).isEqualTo(expected.hashes.hashAt(5));
        assertThat(answer.join().getContentHash()).isNotEmpty();
        assertThat(hashes.hashAt(5).getContentHash())
                .as("an entry that has passed")
                .isEmpty();
        assertThat(expected.hashes.hashAt(6).getContentHash())
                .as("one that never comes")
                .isEmpty();
    }

    private HashCheck checkOf(String members) {
        for (String description : members.split(" ", -1)) {
            nodes.add(new Node(nodes.size() + 1, description));
        }
        return check((member, index) -> {
            beforeEachCall.run();
            return node(member).description.equals("down")
                    ? CompletableFuture.failedFuture(RegistryException.of(ErrorCode.NO_QUORUM, "it is down", ""))
                    : CompletableFuture.completedFuture(node(member).hashes.hashAt(index));
        });
    }

    private HashCheck check(BiFunction<NodeId, Long, CompletableFuture<HashAtResponse>> hashAt) {
        Membership membership = new Membership(
                nodes.stream()
                        .map(node -> Member.voter(node.id, "localhost", 1))
                        .toList(),
                false,
                0);
        Node self = nodes.getFirst();
        return new HashCheck(
                new HashCheck.LocalMember(
                        self.id, Path.of("db"), self::applied, () -> membership, index -> hashAt.apply(self.id, index)),
                FakeMembers.answering(
                        HashNodeServiceGrpc.getHashAtMethod(),
                        (member, request, _) -> hashAt.apply(member, request.getLogIndex())),
                reports,
                new MetricRegistry());
    }

    private Node node(NodeId id) {
        return nodes.stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
    }
}
