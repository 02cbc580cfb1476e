package io.meshkit.jepsen.sim;

/**
 * One step of a schedule for the cluster simulation: a client request, a message delivery, a fault or the passing of
 * time. Numbers are taken modulo the number of nodes, clients and so on, so any list of steps is a valid schedule,
 * which lets failing ones be minimized. The records' names and components appear in saved schedules.
 */
public sealed interface Step {
    /** The kinds of client requests. */
    enum Kind {
        READ,
        WRITE,
        CAS,
        DELETE,
        ASSIGN_SHARD
    }

    /** Granting a permission or certificate, revoking it, or using it for a write. */
    enum Rights {
        GRANT,
        REVOKE,
        USE
    }

    /** The kinds of lease requests. LOOK reads whether the lease is still alive. */
    enum Leases {
        GRANT,
        KEEP_ALIVE,
        LOOK
    }

    /** What happens to a cluster of peers that fails over automatically. */
    enum ClusterEvent {
        CREATE,
        PEER_UP,
        PEER_DOWN,
        /** An operator marks the cluster as ready to take over. */
        READY
    }

    /** A cluster or its only peer changes, through this node. */
    record ChangeCluster(int cluster, int node, ClusterEvent event) implements Step {}

    /** An idle client sends a request to a node. */
    record Op(int client, int node, Kind kind, int key) implements Step {}

    /** An administrator grants or revokes a principal's write permission, or the principal tries to write. */
    record Right(int client, int node, Rights kind, int principal) implements Step {}

    /**
     * A workload joins and gets a certificate, an administrator revokes one, or its holder writes.
     *
     * @param back which certificate: 0 is the latest
     */
    record Certificate(int client, int node, Rights kind, int back) implements Step {}

    /** A client creates, renews or reads a lease. {@code back} selects the lease, with 0 for the latest. */
    record Lease(int client, int node, Leases kind, int back) implements Step {}

    /** The client stops waiting for its response. */
    record GiveUp(int client) implements Step {}

    /** A client repeats a request of unknown outcome, with the same request id. */
    record Retry(int client, int node) implements Step {}

    /** Delivers the in-flight message at this index; 0 is the oldest, and any other overtakes it. */
    record Deliver(int message) implements Step {}

    record Drop(int message) implements Step {}

    /** A message in flight is duplicated. */
    record Duplicate(int message) implements Step {}

    /** Everything that the node wrote to its log is now on disk. */
    record Sync(int node) implements Step {}

    /** Everything that the node wrote to its store is now on disk. */
    record Flush(int node) implements Step {}

    /** The node flushes its store and compacts its log. */
    record Snapshot(int node) implements Step {}

    /** The node installs the snapshot that it has fetched from another node. */
    record TakeOver(int node) implements Step {}

    /** The node crashes. If {@code power} is true, its disk also loses unsynced log entries. */
    record Crash(int node, boolean power) implements Step {
        static Crash powerFailure(int node) {
            return new Crash(node, true);
        }

        static Crash processExit(int node) {
            return new Crash(node, false);
        }
    }

    record Restart(int node) implements Step {}

    /** The node stands for election. */
    record Elect(int node) implements Step {}

    /** Time passes for all nodes. */
    record Tick(int ms) implements Step {}

    /** The node's wall clock is offset from the true time by this many milliseconds. */
    record Skew(int node, int ms) implements Step {}

    /** Messages from one node to the other are lost from now on. */
    record Cut(int from, int to) implements Step {}

    /** The node cannot reach any other, nor be reached. */
    record Isolate(int node) implements Step {}

    /** All nodes reach each other again. */
    record Heal() implements Step {}

    /** Delivers messages, oldest first, and syncs logs, until nothing is left to do or this many were delivered. */
    record Run(int messages) implements Step {}

    /** A watch resumes at this node, from its position. */
    record WatchAt(int watch, int node) implements Step {}

    /** A watch receives a bookmark, which reports the node's current revision. */
    record Bookmark(int watch) implements Step {}
}
