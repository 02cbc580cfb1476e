package io.meshkit.jepsen.nemesis;

import com.google.gson.JsonObject;
import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.raft.FatalHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Injects Raft membership changes in a fault test, rotating through three kinds: add a node and later remove one,
 * remove a node and later add one, or kill a node and replace it. Half the time the removed node is the leader. Removed
 * nodes never return.
 *
 * <p>Healing an injection returns its evidence: named counters that prove that it took effect. Here they are the number
 * of members that agree on the new membership, and how the removed node exited.
 */
final class MemberNemesis implements Nemesis {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

    private int changeCount;

    private enum Kind {
        GROW,
        SHRINK,
        REPLACE
    }

    @Override
    public String name() {
        return "member";
    }

    @Override
    public boolean needsSeparateRun() {
        return true;
    }

    @Override
    public boolean isHealedLast() {
        return true;
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        Kind kind = Kind.values()[changeCount++ % Kind.values().length];
        Change change = new Change(context);
        return switch (kind) {
            case GROW -> change.grow();
            case SHRINK -> change.shrink();
            case REPLACE -> change.replace();
        };
    }

    /** Picks the node to remove. Pinned nodes are excluded, because other faults depend on their disks. */
    private static Node pickNodeToRemove(FaultContext context) {
        List<Node> candidates = context.cluster().nodes().stream()
                .filter(node -> !node.isPinned())
                .toList();
        if (candidates.isEmpty()) {
            throw new IllegalStateException("cannot remove a member: other faults need all of them");
        }
        return context.pickVictim(candidates);
    }

    /** A membership change, which returns false if it did not succeed. */
    private interface MembershipOperation {
        boolean perform() throws InterruptedException;
    }

    /** One injection. Its first membership change starts at once, and healing restores the cluster's size. */
    private static final class Change {
        private final FaultContext context;
        private final Cluster cluster;
        private final MembershipChanger membership;
        private final SequencedMap<String, Long> evidence = new LinkedHashMap<>();

        Change(FaultContext context) {
            this.context = context;
            this.cluster = context.cluster();
            this.membership = new MembershipChanger(cluster);
        }

        Injection grow() throws IOException, InterruptedException {
            Node newNode = start(cluster.createJoiningNode());
            CompletableFuture<Boolean> added = runInBackground(() -> membership.add(newNode));
            return injection("add " + newNode.id(), newNode, null, () -> {
                if (!awaitSuccess(added)) {
                    return failureEvidence();
                }
                evidence.put("members with " + newNode.id(), membership.awaitAgreement());
                Node removedNode = pickNodeToRemove(context);
                boolean wasLeader = cluster.leader().equals(removedNode.id());
                return membership.remove(removedNode) ? successEvidence(removedNode, wasLeader) : failureEvidence();
            });
        }

        Injection shrink() {
            Node removedNode = pickNodeToRemove(context);
            boolean wasLeader = cluster.leader().equals(removedNode.id());
            CompletableFuture<Boolean> removed = runInBackground(() -> membership.remove(removedNode));
            return injection(
                    "remove " + removedNode.id() + (wasLeader ? ", the leader" : ""), null, removedNode, () -> {
                        if (!awaitSuccess(removed)) {
                            return failureEvidence();
                        }
                        evidence.put("members without " + removedNode.id(), membership.awaitAgreement());
                        Node newNode = start(cluster.createJoiningNode());
                        return membership.add(newNode) ? successEvidence(removedNode, wasLeader) : failureEvidence();
                    });
        }

        Injection replace() throws IOException, InterruptedException {
            Node removedNode = pickNodeToRemove(context);
            boolean wasLeader = cluster.leader().equals(removedNode.id());
            removedNode.kill();
            Node newNode = start(cluster.createJoiningNode());
            CompletableFuture<Boolean> replaced = runInBackground(() -> membership.replace(removedNode, newNode));
            String target = "kill " + removedNode.id() + (wasLeader ? ", the leader" : "") + ", and replace it by "
                    + newNode.id();
            return injection(
                    target,
                    newNode,
                    removedNode,
                    () -> awaitSuccess(replaced) ? successEvidence(removedNode, wasLeader) : failureEvidence());
        }

        private static Node start(Node newNode) throws IOException {
            newNode.start();
            return newNode;
        }

        /** Runs the change in the background, so that simultaneous faults can interrupt it. */
        private static CompletableFuture<Boolean> runInBackground(MembershipOperation work) {
            CompletableFuture<Boolean> result = new CompletableFuture<>();
            Thread.ofPlatform().name("member-change").daemon().start(() -> {
                try {
                    result.complete(work.perform());
                } catch (InterruptedException | RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
            return result;
        }

        private static boolean awaitSuccess(CompletableFuture<Boolean> result) throws IOException {
            try {
                return result.join();
            } catch (CompletionException e) {
                throw new IOException("members could not be changed", e.getCause());
            }
        }

        private SequencedMap<String, Long> successEvidence(Node removedNode, boolean wasLeader)
                throws InterruptedException {
            evidence.put("members that agree in the end", membership.awaitAgreement());
            evidence.put("removed for ever", 1L);
            if (wasLeader) {
                evidence.put("was the leader", 1L);
            }
            if (!removedNode.awaitExit(EXIT_TIMEOUT)) {
                removedNode.kill(); // A removed node should have exited by itself.
                evidence.put("did not exit after its removal", 1L);
            } else if (Integer.valueOf(FatalHandler.REMOVED_STATUS).equals(removedNode.exitCode())) {
                evidence.put("exited after its removal", 1L);
            }
            return evidence;
        }

        /** Returns no positive evidence, which makes the run invalid. */
        private SequencedMap<String, Long> failureEvidence() {
            return Evidence.noEffect("gave up: " + membership.lastError());
        }

        private static Injection injection(
                String target, @Nullable Node newNode, @Nullable Node removedNode, Injection.Healer healer) {
            JsonObject startEventValue = new JsonObject();
            if (newNode != null) {
                startEventValue.addProperty("joins", newNode.id());
            }
            if (removedNode != null) {
                startEventValue.addProperty("leaves", removedNode.id());
            }
            return new Injection(target, startEventValue, healer);
        }
    }
}
