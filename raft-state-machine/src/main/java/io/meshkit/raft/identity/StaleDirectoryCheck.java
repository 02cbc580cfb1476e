package io.meshkit.raft.identity;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.LogPosition;
import io.meshkit.raft.Acknowledgement;
import io.meshkit.raft.ApplyProgress;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects members that were started on an old copy of their data directory. Such a member has forgotten votes and
 * acknowledged entries, so letting it vote could lose committed writes.
 *
 * <p>Each member announces its start history to the others (a greeting), and checks theirs. The history has one random
 * id per start, so an old copy lacks the latest ids. If this member's directory turns out to be stale, this class
 * closes the {@link VoteGate} (which prevents voting and leading), marks the data as lost and restarts the member,
 * which then rejoins empty. Thread-safe; {@link #sweep} runs on the sweeper thread.
 */
public final class StaleDirectoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StaleDirectoryCheck.class);

    private final DataDirectory dataDirectory;
    private final KnownIncarnations knownStarts;
    private final VoteGate gate;
    private final ApplyProgress progress;
    private final FatalHandler fatalHandler;
    private final Incarnations startHistory;
    private final Set<NodeId> reportedStaleMembers = ConcurrentHashMap.newKeySet();
    private final MembersWithoutData membersWithoutData = new MembersWithoutData(System::nanoTime);
    private volatile Supplier<Optional<String>> rejectionByOtherMember = Optional::empty;

    /** Records this start in the data directory. */
    public StaleDirectoryCheck(
            DataDirectory dataDirectory, VoteGate gate, ApplyProgress progress, FatalHandler fatalHandler)
            throws IOException {
        this.dataDirectory = dataDirectory;
        this.knownStarts = dataDirectory.knownStarts();
        this.gate = gate;
        this.progress = progress;
        this.fatalHandler = fatalHandler;
        this.startHistory = dataDirectory.recordStart();
    }

    public VoteGate gate() {
        return gate;
    }

    public MembersWithoutData membersWithoutData() {
        return membersWithoutData;
    }

    /**
     * Returns a periodic task, to be called with the current nano time, that announces this start to the others.
     *
     * @param onAcknowledged called with each member that responds and the last entry that it knows this member to have
     *     stored
     */
    public LongConsumer announcer(
            NodeId self,
            PeerRpc peers,
            Supplier<Membership> membership,
            BiConsumer<NodeId, Acknowledgement> onAcknowledged) {
        IncarnationAnnouncer announcer = new IncarnationAnnouncer(
                self,
                startHistory,
                gate,
                peers,
                membership,
                onAcknowledged,
                (reporter, reason) -> markStale(reporter, reason, false));
        rejectionByOtherMember = announcer::refusal;
        return announcer::sweep;
    }

    /** Checks another member's start history, and returns an objection if its directory is an old copy. */
    public Optional<String> checkGreeting(NodeId member, Incarnations announcedHistory, Membership membership) {
        try {
            Optional<String> objection = knownStarts.checkAndRecord(member, announcedHistory);
            if (objection.isEmpty()) {
                membersWithoutData.remove(member);
            } else if (announcedHistory.count() == 0) {
                // An empty start history means that the member has no usable data directory.
                if (membersWithoutData.add(member)) {
                    LOG.warn(
                            "Member {} is running, but has lost its data; it cannot vote until it has rejoined."
                                    + " It rejoins and copies the data automatically, as long as the other"
                                    + " members form a majority",
                            member);
                    membersWithoutData.describeLostMajority(membership).ifPresent(LOG::error);
                }
            } else if (reportedStaleMembers.add(member)) {
                LOG.error(
                        "Member {} was started on an old copy of its data directory: {}. If a majority of the"
                                + " members runs on old copies, all writes since the copies were taken are lost."
                                + " Otherwise that member rejoins and copies the current data automatically",
                        member,
                        objection.get());
            }
            return objection;
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INTERNAL,
                    "failed to record on disk that member " + member + " has started: " + e,
                    "Check the disk of the node that returned this error.",
                    e);
        }
    }

    /**
     * Marks the directory as stale if the log ends below an entry that this member has acknowledged.
     *
     * @param logEnd read lazily, because the log may have grown since the request was sent
     */
    public void checkLogCoversAcknowledgement(
            NodeId reporter, Acknowledgement acknowledgement, Supplier<LogPosition> logEnd) {
        // The earlier acknowledgements of a rejoining member do not count.
        if (acknowledgement.index() <= 0 || gate.isRejoining()) {
            return;
        }
        LogPosition logEndPosition = logEnd.get();
        if (logEndPosition.index() < acknowledgement.index()) {
            // The log is shorter than acknowledged. If it ends in a later term, a leader has since been elected without
            // the lost entries, so the report is ignored once this member has been voting for a while. Otherwise the
            // report always counts.
            markStale(
                    reporter,
                    "it has acknowledged log entry " + acknowledgement.index() + ", but its log ends at "
                            + logEndPosition.index(),
                    logEndPosition.term() <= acknowledgement.term());
        }
    }

    /**
     * Closes the vote gate, marks the data as lost and restarts.
     *
     * @param evenIfGateLongOpen if false, the report is ignored once a majority accepted this directory some time ago,
     *     because the reporter is then more likely to be wrong
     */
    private void markStale(NodeId reporter, String reason, boolean evenIfGateLongOpen) {
        if (!gate.markStale(evenIfGateLongOpen)) {
            return;
        }
        LOG.error(
                "Member {} reports that this node's data directory is an old copy: {}. This node will"
                        + " not vote or use this data. It restarts and copies the current"
                        + " data from the others automatically",
                reporter,
                reason);
        try {
            dataDirectory.markLost();
        } catch (IOException e) {
            fatalHandler.fatal("failed to record that the data directory is an old copy", e);
            return;
        }
        fatalHandler.restart("its data directory is an old copy: " + reason);
    }

    /** Completes a rejoin after data loss, once a new configuration that includes this member has been applied. */
    public void sweep(Supplier<Membership> membership, NodeId self) {
        if (!gate.isRejoining()) {
            return;
        }
        Membership members = membership.get();
        if (!members.contains(self)
                || members.logIndex() <= startHistory.removalIndex()
                || members.logIndex() > progress.applied().index()) {
            return;
        }
        try {
            dataDirectory.markRejoined();
        } catch (IOException e) {
            fatalHandler.fatal("failed to record that this node is a member again", e);
            return;
        }
        gate.markRejoined();
        LOG.info("Node {} is a member of the quorum again", self);
    }

    /** Returns the log index at which this member was removed from the quorum, if it is rejoining. */
    public Optional<Long> removalIndex() {
        return gate.isRejoining() ? Optional.of(startHistory.removalIndex()) : Optional.empty();
    }

    /** Returns a message for operators if this member is rejected by another, is rejoining, or cannot vote yet. */
    public Optional<String> problemDescription() {
        Optional<String> refusalReason = rejectionByOtherMember.get();
        if (refusalReason.isPresent()) {
            return refusalReason;
        }
        if (gate.isRejoining()) {
            return Optional.of(
                    "it lost its data and is rejoining the quorum; this completes automatically when a majority of the"
                            + " other members is serving");
        }
        return gate.isOpen()
                ? Optional.empty()
                : Optional.of("it has no vote yet: too few other members respond on their node-to-node ports; start"
                        + " them, or"
                        + " check the network between them");
    }
}
