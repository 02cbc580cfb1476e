package io.meshkit.raft.identity;

import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tracks the Raft members that have recently reported losing their data. Such a member keeps its ports closed while it
 * waits to rejoin, so an operator can learn of its state only from the other members. Thread-safe.
 */
public final class MembersWithoutData {
    /** A waiting member reports every few seconds; one that has been silent for this long may have been stopped. */
    static final long REPORT_EXPIRY_MS = 10_000;

    private final LongSupplier nanoTime;
    private final Map<NodeId, Long> reportedNanos = new ConcurrentHashMap<>();

    MembersWithoutData(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records a report, and returns true if the member was not already listed. */
    boolean add(NodeId member) {
        boolean isNew = !contains(member);
        reportedNanos.put(member, nanoTime.getAsLong());
        return isNew;
    }

    void remove(NodeId member) {
        reportedNanos.remove(member);
    }

    private boolean contains(NodeId member) {
        Long lastReportNanos = reportedNanos.get(member);
        return lastReportNanos != null
                && nanoTime.getAsLong() - lastReportNanos < TimeUnit.MILLISECONDS.toNanos(REPORT_EXPIRY_MS);
    }

    /** Includes the members that are outside the Raft configuration. */
    public List<NodeId> list() {
        return reportedNanos.keySet().stream()
                .filter(this::contains)
                .sorted(Comparator.comparing(NodeId::value))
                .toList();
    }

    /** Returns a message for the operator if the voters that still have data are not a majority. */
    public Optional<String> describeLostMajority(Membership membership) {
        List<Member> voters = membership.voters();
        List<NodeId> votersWithoutData =
                voters.stream().map(Member::id).filter(this::contains).toList();
        if (votersWithoutData.isEmpty() || voters.size() - votersWithoutData.size() > voters.size() / 2) {
            return Optional.empty();
        }
        return Optional.of(votersWithoutData.size() + " of " + voters.size() + " voting members have lost their data ("
                + votersWithoutData.stream().map(NodeId::value).collect(Collectors.joining(", "))
                + "), so the quorum cannot recover by itself. Put back any files that they are missing, and"
                + " restart them. Otherwise rebuild it with omnirelay quorum recover --from DIR, using the"
                + " data directory or backup for which --dry-run shows the highest revision");
    }
}
