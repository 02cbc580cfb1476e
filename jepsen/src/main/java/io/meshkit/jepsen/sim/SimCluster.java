package io.meshkit.jepsen.sim;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Shard;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;

/**
 * A registry cluster for deterministic simulation tests, with a simulated network, clock, clients and
 * watches. A schedule is a list of steps, such as a request, a message delivery or a crash; {@link #step} applies one
 * and checks the invariants. The numbers in a step are arbitrary, and are reduced to valid node, client and key
 * indexes.
 *
 * <p>The history records the clients' operations for the checkers. The trace is a running hash of all steps and node
 * states, with which tests verify that runs are deterministic. Not thread-safe.
 */
final class SimCluster {
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimNetwork network;
    private final SimClock clock;
    private final SimHistory history = new SimHistory();
    private final Invariants invariants = new Invariants();
    private final SimClients clients = new SimClients(Simulation.CLIENTS, history, invariants);
    private final SimWatches watches = new SimWatches(Simulation.WATCHES, history);
    private final MessageDigest trace = Bytes.sha256();
    private long clusterChangeCount;

    SimCluster(int count, Simulation.NodeFactory nodeFactory) {
        network = new SimNetwork(count);
        clock = new SimClock(count);
        for (int id = 0; id < count; id++) {
            nodes.add(nodeFactory.create(id, count, this));
        }
    }

    int nodeCount() {
        return nodes.size();
    }

    SimNode node(int number) {
        return nodes.get(Math.floorMod(number, nodes.size()));
    }

    SimHistory history() {
        return history;
    }

    Invariants invariants() {
        return invariants;
    }

    /** Finishes the trace and returns its hash. */
    String trace() {
        return HexFormat.of().formatHex(trace.digest());
    }

    /** Returns the leader with the highest term, if there is one. */
    OptionalInt leader() {
        OptionalInt leaderId = OptionalInt.empty();
        for (SimNode node : nodes) {
            boolean isNewer = leaderId.isEmpty()
                    || node.term() > node(leaderId.getAsInt()).term();
            if (node.isLeader() && isNewer) {
                leaderId = OptionalInt.of(node.id);
            }
        }
        return leaderId;
    }

    boolean hasConverged() {
        OptionalInt leader = leader();
        if (leader.isEmpty() || !network.isEmpty()) {
            return false;
        }
        long last = node(leader.getAsInt()).log.lastIndex();
        return nodes.stream().allMatch(node -> node.state.position().index() == last);
    }

    void abandonPendingRequests() {
        clients.giveUpAll();
    }

    /**
     * Applies one step. {@code Right} is a request about access rights. {@code back} selects an earlier lease or
     * certificate, with 0 for the latest. {@code Sync} makes the Raft log durable, and {@code Flush} the store. A crash
     * with {@code power} also loses unsynced log entries.
     */
    void step(Step step) {
        history.beginStep(clock.nanos());
        switch (step) {
            case Step.Op op ->
                clients.sendDataRequest(
                        Math.floorMod(op.client(), clients.count()),
                        handlerFor(node(op.node())),
                        op.kind(),
                        Math.floorMod(op.key(), Simulation.KEYS));
            case Step.Right right ->
                clients.sendAccessRequest(
                        Math.floorMod(right.client(), clients.count()),
                        handlerFor(node(right.node())),
                        right.kind(),
                        Math.floorMod(right.principal(), Simulation.KEYS));
            case Step.Certificate certificate ->
                clients.sendCertificateRequest(
                        Math.floorMod(certificate.client(), clients.count()),
                        handlerFor(node(certificate.node())),
                        certificate.kind(),
                        Math.floorMod(certificate.back(), Simulation.KEYS));
            case Step.Lease lease ->
                clients.sendLeaseRequest(
                        Math.floorMod(lease.client(), clients.count()),
                        handlerFor(node(lease.node())),
                        lease.kind(),
                        Math.floorMod(lease.back(), Simulation.KEYS));
            case Step.ChangeCluster change -> {
                var unused = handlerFor(node(change.node()))
                        .propose(FailoverScenarios.command(change, "cluster-" + ++clusterChangeCount), Long.MAX_VALUE);
            }
            case Step.GiveUp giveUp -> clients.giveUp(Math.floorMod(giveUp.client(), clients.count()));
            case Step.Retry retry ->
                clients.retry(Math.floorMod(retry.client(), clients.count()), handlerFor(node(retry.node())));
            case Step.Deliver deliver -> deliver(deliver.message());
            case Step.Drop drop -> network.take(Math.abs(drop.message()));
            case Step.Duplicate duplicate -> network.duplicate(Math.abs(duplicate.message()));
            case Step.Sync sync -> node(sync.node()).sync();
            case Step.Flush flush -> {
                if (node(flush.node()).isUp()) {
                    node(flush.node()).state.flush();
                }
            }
            case Step.Snapshot snapshot -> node(snapshot.node()).snapshot();
            case Step.TakeOver takeOver -> node(takeOver.node()).installFetchedSnapshot();
            case Step.Crash crash -> node(crash.node()).crash(crash.power());
            case Step.Restart restart -> node(restart.node()).restart();
            case Step.Elect elect -> elect(node(elect.node()));
            case Step.Tick tick -> {
                clock.advance(Math.max(0, tick.ms()));
                nodes.forEach(SimNode::tick);
            }
            case Step.Skew skew -> clock.setSkew(node(skew.node()).id, skew.ms());
            case Step.Cut cut -> network.cut(node(cut.from()).id, node(cut.to()).id);
            case Step.Isolate isolate -> {
                for (SimNode other : nodes) {
                    network.cut(node(isolate.node()).id, other.id);
                    network.cut(other.id, node(isolate.node()).id);
                }
            }
            case Step.Heal heal -> network.heal();
            case Step.Run run -> deliverMessages(run.messages());
            case Step.WatchAt watchAt -> {
                if (node(watchAt.node()).isUp()) {
                    watches.attach(Math.floorMod(watchAt.watch(), watches.count()), node(watchAt.node()));
                }
            }
            case Step.Bookmark bookmark -> {
                int watch = Math.floorMod(bookmark.watch(), watches.count());
                // A negative node id means that the watch is not attached to any node.
                if (watches.node(watch) >= 0) {
                    watches.bookmark(watch, node(watches.node(watch)));
                }
            }
        }
        invariants.rethrowCallbackFailure();
        trace(step);
    }

    /** Returns the node that handles a request sent to this one: its known leader if reachable, or else itself. */
    private SimNode handlerFor(SimNode node) {
        if (!node.isUp() || node.isLeader() || node.leader() < 0) {
            return node;
        }
        SimNode leader = node(node.leader());
        boolean isReachable =
                leader.isUp() && network.isLinkUp(node.id, leader.id) && network.isLinkUp(leader.id, node.id);
        return isReachable ? leader : node;
    }

    /**
     * Adds the step and a summary of each node to the trace hash. A difference that the summary omits shows up once it
     * affects a later step.
     */
    private void trace(Step step) {
        StringBuilder line = new StringBuilder(step.toString());
        for (SimNode node : nodes) {
            line.append('|')
                    .append(node.term())
                    .append(node.isLeader())
                    .append(node.commitIndex())
                    .append(',')
                    .append(node.log.lastIndex())
                    .append(',')
                    .append(node.state.revision());
        }
        Event last = history.last();
        line.append('|').append(history.size()).append(last).append('\n');
        trace.update(line.toString().getBytes(StandardCharsets.UTF_8));
    }

    private void deliver(int messageIndex) {
        SimMessage message = network.take(Math.abs(messageIndex));
        if (message != null) {
            node(message.to()).receive(message);
        }
    }

    private void deliverMessages(int messages) {
        for (int i = 0; i < messages; i++) {
            nodes.forEach(SimNode::sync);
            nodes.forEach(SimNode::installFetchedSnapshot);
            if (network.isEmpty()) {
                return;
            }
            deliver(0);
        }
    }

    private void elect(SimNode candidate) {
        if (!candidate.isUp()) {
            return;
        }
        long term = candidate.term() + 1;
        List<SimNode> voters = nodes.stream()
                .filter(node -> node.isUp()
                        && node.id != candidate.id
                        && network.isLinkUp(candidate.id, node.id)
                        && network.isLinkUp(node.id, candidate.id))
                .toList();
        int votes = 1;
        for (SimNode node : voters) {
            votes += node.votesFor(term, candidate.log.lastTerm(), candidate.log.lastIndex()) ? 1 : 0;
        }
        candidate.adoptTerm(term);
        voters.forEach(node -> node.adoptTerm(term));
        if (votes >= candidate.majority()) {
            invariants.onElected(candidate);
            candidate.becomeLeader();
        }
    }

    /** Records each node's audit log, state and hashes. */
    void recordFinalState() {
        for (SimNode node : nodes) {
            JsonObject details = JsonObjects.of("node", "n" + node.id, "rev", node.state.revision());
            JsonArray audit = new JsonArray();
            for (long revision = 1; revision <= node.state.revision(); revision++) {
                AuditEntry entry = Journal.get(node.state.view(), revision);
                if (entry != null) {
                    audit.add(SimHistory.auditEntryToJson(entry));
                }
            }
            recordFinalEvent("audit", audit, details);
            recordFinalEvent("state", stateToJson(node), details);
            JsonObject hash = new JsonObject();
            hash.addProperty("rev", node.state.revision());
            hash.addProperty("chain", HexFormat.of().formatHex(StateMeta.chainHash(node.state.view())));
            hash.addProperty("state", digest(node.state.snapshot()));
            recordFinalEvent("hash", hash, details);
        }
    }

    private void recordFinalEvent(String eventName, JsonElement value, JsonObject details) {
        history.add("final", EventType.INFO, eventName, null, value, details.deepCopy());
    }

    private static JsonObject stateToJson(SimNode node) {
        JsonObject state = new JsonObject();
        try (Cursor cursor = node.state.view().scan(Tables.RECORDS, Keys.EMPTY, null)) {
            while (cursor.next()) {
                switch (cursor.key()[0]) {
                    case RowKeys.CONFIG -> {
                        ConfigDocument config = Bytes.parse(ConfigDocument.parser(), cursor.value());
                        state.add(
                                SimHistory.key("config", config.getName()),
                                SimHistory.value(RegistryRecord.newBuilder()
                                        .setConfig(config)
                                        .build()));
                    }
                    case RowKeys.SHARD -> {
                        Shard shard = Bytes.parse(Shard.parser(), cursor.value());
                        state.add(
                                SimHistory.key("shard", shard.getNamespace() + "/" + shard.getShardId()),
                                SimHistory.ownerToJson(shard));
                    }
                    default -> {
                        for (RecordKind<?> kind : RecordKinds.ALL) {
                            if (kind.tag() == cursor.key()[0]) {
                                addPlaceholderValue(kind, cursor.value(), state);
                            }
                        }
                    }
                }
            }
        }
        return state;
    }

    /** Adds a record with the name of its kind as its value, so that only its existence is compared. */
    private static <T extends Message> void addPlaceholderValue(RecordKind<T> kind, byte[] row, JsonObject state) {
        T record = Bytes.parse(kind.parser(), row);
        state.addProperty(
                SimHistory.key(kind.name(), kind.refOf(record).name()),
                kind.wrap(record).getRecordCase().name());
    }

    private String digest(WriteBatch content) {
        MessageDigest digest = Bytes.sha256();
        for (WriteBatch.Write write : content.writes()) {
            if (write instanceof WriteBatch.Put put) {
                digest.update(put.key());
                digest.update(put.value());
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    void send(SimMessage message) {
        network.send(message);
    }

    SimClock clock() {
        return clock;
    }

    /** Called after the node has applied an entry. */
    void onApplied(SimNode node, long index, SimEntry entry, SimState.Change change) {
        invariants.onApplied(node, index, entry, change);
        watches.onApplied(node, change.entries());
    }

    /** Called after the node has installed a snapshot. */
    void onSnapshotInstalled(SimNode node) {
        LogPosition position = node.state.position();
        if (position.index() != node.commitIndex()) {
            throw new BrokenInvariant("n" + node.id + " installed a state with a different index than announced");
        }
        watches.onSnapshotInstalled(node);
    }

    /** Called before the node truncates its log from this index on. */
    void beforeTruncate(SimNode node, long index) {
        invariants.beforeTruncate(node, index);
    }

    void onCrashed(SimNode node) {
        watches.onCrashed(node);
    }
}
