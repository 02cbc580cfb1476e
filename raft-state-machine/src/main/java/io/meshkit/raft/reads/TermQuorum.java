package io.meshkit.raft.reads;

import io.meshkit.raft.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Counts the members that confirm a term: it takes a majority of the voters of every configuration in force.
 *
 * <p>Thread: guarded by its owner.
 */
public final class TermQuorum {
    public enum Verdict {
        PENDING,
        CONFIRMED,
        /** A majority can no longer confirm: a member knows a newer term. */
        NEWER_TERM,
        /** A majority can no longer confirm: too many members do not answer. */
        UNREACHABLE
    }

    private final long term;
    private final List<Set<NodeId>> voters;
    private final Set<NodeId> confirmed = new HashSet<>();
    private final Set<NodeId> refused = new HashSet<>();
    private boolean newerTerm;

    public TermQuorum(long term, List<Set<NodeId>> voters) {
        this.term = term;
        this.voters = voters;
    }

    /** The member has answered with its current term. */
    public void reported(NodeId member, long memberTerm) {
        if (memberTerm == term) {
            confirmed.add(member);
        } else {
            refused.add(member);
            newerTerm |= memberTerm > term;
        }
    }

    /** The member did not answer. */
    public void failed(NodeId member) {
        refused.add(member);
    }

    public Verdict verdict() {
        boolean all = true;
        for (Set<NodeId> configuration : voters) {
            int majority = configuration.size() / 2 + 1;
            all &= count(configuration, confirmed) >= majority;
            if (configuration.size() - count(configuration, refused) < majority) {
                return newerTerm ? Verdict.NEWER_TERM : Verdict.UNREACHABLE;
            }
        }
        return all ? Verdict.CONFIRMED : Verdict.PENDING;
    }

    private static int count(Set<NodeId> configuration, Set<NodeId> members) {
        int count = 0;
        for (NodeId member : configuration) {
            if (members.contains(member)) {
                count++;
            }
        }
        return count;
    }
}
