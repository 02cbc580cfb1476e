package io.omnirelay.cli.ops.drain;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.ResumePeerRequest;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Poller.UnmetCondition;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.ops.OperatorScript;
import io.omnirelay.cli.output.Streams;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code mesh peers drain --selector}. Draining takes a peer (a service instance) out of discovery and moves
 * its shards away. The peers are drained all at once, or in batches that each return to service before the next starts.
 *
 * <p>Progress is derived from the audit history, so an interrupted run can be resumed from any machine.
 */
public final class FleetDrain {
    /** The exit code after Ctrl-C. */
    public static final int EXIT_INTERRUPTED = 130;

    /**
     * The options of a drain.
     *
     * @param isRolling whether drained peers go back into service, as in a rolling restart
     * @param batch how many peers may then be out of service at once
     * @param exec the command to run for each drained peer; null to prompt the operator instead
     * @param startRevision the first revision of an interrupted run to resume, or 0
     */
    public record Plan(
            boolean isRolling, int batch, @Nullable String exec, long startRevision) {}

    private final Plan plan;
    private final MutationOptions options;
    private final Session session;
    private final Streams streams;
    private final Poller poller;
    private final OptionalChecks checks;
    private final PeerDrain peerDrain;
    private final RestartedPeers restartedPeers;
    private final @Nullable OperatorScript script;

    /** For each restarted peer, the id under which it came back. A worker's default id changes with each start. */
    private final Map<String, String> successorIds = new HashMap<>();

    private FleetSelector selector = FleetSelector.parse("");
    private Set<String> idsBeforeMaintenance = Set.of();

    /** The revision of this run's first drain, which identifies the run; 0 until then. */
    private volatile long startRevision;

    /** @param timeout the limit for each wait; null to wait as long as there is progress */
    public FleetDrain(
            Session session, Plan plan, MutationOptions options, Streams streams, @Nullable Duration timeout) {
        this.plan = plan;
        this.options = options;
        this.session = session;
        this.streams = streams;
        this.poller = new Poller(streams, timeout);
        this.checks = new OptionalChecks(poller);
        this.peerDrain = new PeerDrain(session, poller);
        this.restartedPeers = new RestartedPeers(poller, this::find);
        this.script = plan.exec() == null ? null : new OperatorScript(plan.exec(), streams);
        setStartRevision(plan.startRevision());
    }

    private void setStartRevision(long revision) {
        startRevision = revision;
        if (plan.isRolling() && revision > 0) {
            poller.resumeWith("--run " + revision);
        }
    }

    /** Returns the ids of the peers that match the selector and still have to be drained. */
    public List<String> select(String selector) {
        this.selector = FleetSelector.parse(selector);
        List<Peer> selectedPeers = this.selector.requirePeers(session);
        return plan.isRolling() ? pendingIds(selectedPeers) : registeredIds(selectedPeers);
    }

    /** Sends each peer's drain request, which the options must mark as a dry run, and prints what would happen. */
    public void dryRun(List<String> peers) {
        peers.forEach(peer -> peerDrain.begin(peer, selector.text(), options));
        printDryRun(peers);
    }

    /**
     * Drains the peers.
     *
     * @return the peers as they are afterwards, or empty if the run was interrupted
     */
    public Optional<List<Peer>> run(List<String> peers, boolean wait) {
        try (Interrupt interrupt = new Interrupt(this::stop, streams, EXIT_INTERRUPTED)) {
            if (plan.isRolling()) {
                drainInBatches(peers);
            } else {
                peers.forEach(this::beginDrain);
                if (wait) {
                    peerDrain.await(peers);
                }
            }
        } catch (RegistryException e) {
            if (PeerDrain.needsApproval(e)) {
                throw PeerDrain.approvalRequired(e);
            }
            printResumeHint();
            throw e;
        }
        return poller.isStopped()
                ? Optional.empty()
                : Optional.of(peers.stream()
                        .flatMap(peer -> find(successorIds.getOrDefault(peer, peer)).stream())
                        .toList());
    }

    /** Returns the peer, or empty if it has been deleted. */
    private Optional<Peer> find(String id) {
        try {
            return Optional.of(peerDrain.get(id));
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.FORBIDDEN) {
                // A limited credential gets this error for a missing peer too.
                return selector.peers(session).stream()
                        .filter(peer -> peer.getId().equals(id))
                        .findFirst();
            }
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Omits deregistered peers, which have no process that could hand over shards. */
    private static List<String> registeredIds(List<Peer> selectedPeers) {
        return selectedPeers.stream()
                .filter(peer -> peer.getStatus() != PeerStatus.PEER_STATUS_LEFT)
                .map(Peer::getId)
                .toList();
    }

    /**
     * Returns the ids of the peers that still need a restart, beginning with those that have stopped since their last
     * one. Skips the other peers that this run has returned to service, peers that have registered since it began, and
     * peers that someone else took out of service.
     */
    private List<String> pendingIds(List<Peer> selectedPeers) {
        RunHistory history = RunHistory.read(session, startRevision);
        List<String> stoppedIds = new ArrayList<>();
        List<String> idsToDrain = new ArrayList<>();
        List<String> skippedIds = new ArrayList<>();
        for (Peer peer : selectedPeers) {
            boolean isInService = peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_ACTIVE
                    && peer.getStatus() != PeerStatus.PEER_STATUS_LEFT;
            boolean isNew = startRevision > 0 && peer.getMeta().getCreateRevision() > startRevision;
            if (history.hasStoppedSinceResume(peer)) {
                boolean isExcluded =
                        peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_CORDONED || peer.getQuarantined();
                (isExcluded ? skippedIds : stoppedIds).add(peer.getId());
            } else if (!isNew && !history.wasResumed(peer)) {
                (isInService || history.wasDrained(peer) ? idsToDrain : skippedIds).add(peer.getId());
            } else if (isNew && peer.getStatus() != PeerStatus.PEER_STATUS_ALIVE) {
                skippedIds.add(peer.getId());
            }
        }
        if (!skippedIds.isEmpty()) {
            printStatus("skipped, already out of service: " + String.join(", ", skippedIds));
        }
        if (!stoppedIds.isEmpty()) {
            printStatus("stopped since their restart, so restarted again: " + String.join(", ", stoppedIds));
        }
        return Stream.concat(stoppedIds.stream(), idsToDrain.stream()).toList();
    }

    private void beginDrain(String peer) {
        PeerMutationResponse response = peerDrain.begin(peer, selector.text(), options);
        if (startRevision == 0 && response.getResult().getChanged()) {
            setStartRevision(response.getResult().getRevision());
        }
    }

    private void drainInBatches(List<String> peers) {
        ServedShards servedShards = new ServedShards(session, poller, checks, peers);
        for (int from = 0; from < peers.size() && !poller.isStopped(); from += plan.batch()) {
            List<String> batch = peers.subList(from, Math.min(peers.size(), from + plan.batch()));
            List<String> notRestarted = peers.subList(from, peers.size());
            if (!servedShards.await(notRestarted) || !awaitRestartedPeers()) {
                return;
            }
            servedShards.reportUntested(successorIds.values());
            batch.forEach(this::beginDrain);
            // A restarted worker may have received its first shards only from this batch.
            if (peerDrain.await(batch)
                    && servedShards.await(notRestarted)
                    && (!servedShards.hasWorkers() || awaitRestartedPeers())) {
                restartedPeers.clear();
                printStatus("drained: " + String.join(", ", batch));
                List<Peer> drainedPeers = batch.stream().map(peerDrain::get).toList();
                idsBeforeMaintenance =
                        selector.peers(session).stream().map(Peer::getId).collect(Collectors.toSet());
                resumePeers(drainedPeers, runMaintenance(batch));
            }
        }
        if (servedShards.await(List.of()) && awaitRestartedPeers()) {
            servedShards.reportUntested(successorIds.values());
        }
    }

    private boolean awaitRestartedPeers() {
        return restartedPeers.awaitRenewals(new LeaseRenewals(session, checks));
    }

    /** Runs {@code --exec} or prompts the operator. Returns the failure reason for each peer that must stay drained. */
    private Map<String, String> runMaintenance(List<String> batch) {
        try {
            if (script != null) {
                return script.run(
                        batch.stream().collect(Collectors.toMap(peer -> peer, peer -> Map.of("OMNIRELAY_PEER", peer))));
            }
            streams.err().print("Press Enter when " + String.join(", ", batch) + " may serve again: ");
            streams.err().flush();
            if (new BufferedReader(new InputStreamReader(streams.in(), StandardCharsets.UTF_8)).readLine() == null) {
                throw RegistryException.invalid(
                        "standard input ended before you confirmed that the peers may serve again",
                        "The peers stay drained until you run omnirelay mesh peers resume ID for each. Next time, run"
                                + " this command in a terminal, or use --exec.");
            }
            return Map.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            poller.stop();
            return Map.of();
        }
    }

    private void resumePeers(List<Peer> batch, Map<String, String> failures) {
        List<Peer> waiting = new ArrayList<>(batch);
        waiting.removeIf(peer -> failures.containsKey(peer.getId()));
        LeaseRenewals renewals = new LeaseRenewals(session, checks);
        while (!waiting.isEmpty() && poller.await(() -> checkAnyIsBack(waiting, renewals))) {
            for (Peer peer : List.copyOf(waiting)) {
                String successor = successorIds.get(peer.getId());
                if (successor != null) {
                    resume(peer.getId(), successor);
                    waiting.remove(peer);
                }
            }
        }
        if (!failures.isEmpty() && !poller.isStopped()) {
            throw RegistryException.precondition(
                    "the --exec command failed for "
                            + failures.entrySet().stream()
                                    .map(failure -> failure.getKey() + " (" + failure.getValue() + ")")
                                    .collect(Collectors.joining(", ")),
                    "These peers stay drained, and later batches were not started. Once a peer works again, run:"
                            + " omnirelay mesh peers resume ID");
        }
    }

    private void resume(String peer, String successor) {
        // A replaced peer that still has a record is resumed too, so that --run knows that it is done.
        if (find(peer).isPresent()) {
            session.call(
                    PeerServiceGrpc.getResumePeerMethod(),
                    ResumePeerRequest.newBuilder().setId(peer).build(),
                    options);
        }
        printStatus("back in service: " + peer + (successor.equals(peer) ? "" : " as " + successor));
    }

    /** Returns empty once one of the peers is running again, and records its successor. */
    private Optional<UnmetCondition> checkAnyIsBack(List<Peer> waiting, LeaseRenewals renewals) {
        for (Peer peer : waiting) {
            Optional<Peer> successor =
                    possibleSuccessors(peer).filter(renewals::isRenewing).findFirst();
            if (successor.isPresent()) {
                successorIds.put(peer.getId(), successor.get().getId());
                // Without observed renewals, the lease may still be that of the former process.
                if (renewals.hasSeenRenewals(successor.get())) {
                    restartedPeers.add(successor.get());
                }
                return Optional.empty();
            }
        }
        String id = waiting.getFirst().getId();
        String message = id + " is not back yet: waiting for it or a replacement to renew its lease";
        return Optional.of(new UnmetCondition(
                message,
                message + "; if its replacement was already running, run `omnirelay mesh peers resume " + id + "`"));
    }

    /** Returns the peer itself or, once it has left, the peers of its kind that have registered since its drain. */
    private Stream<Peer> possibleSuccessors(Peer drained) {
        Optional<Peer> current = find(drained.getId()).filter(peer -> peer.getStatus() != PeerStatus.PEER_STATUS_LEFT);
        if (current.isPresent()) {
            return current.stream();
        }
        return selector.peers(session).stream()
                .filter(peer -> peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_ACTIVE
                        && kind(peer).equals(kind(drained))
                        && !idsBeforeMaintenance.contains(peer.getId())
                        && !successorIds.containsValue(peer.getId()));
    }

    /** All workers have the same role, so the namespace label is needed to tell applications apart. */
    private static List<String> kind(Peer peer) {
        return List.of(peer.getRole(), peer.getMeta().getLabelsOrDefault(ServiceRules.NAMESPACE_LABEL, ""));
    }

    private void stop() {
        poller.stop();
        if (script != null) {
            script.stop();
        }
        printResumeHint();
    }

    private void printResumeHint() {
        if (startRevision > 0) {
            printStatus(
                    plan.isRolling()
                            ? "The run stopped early. To resume, repeat the command with --run " + startRevision
                            : "The drain continues. To wait for it again, repeat the command.");
        }
    }

    private void printStatus(String text) {
        streams.err().println(text);
        streams.err().flush();
    }

    private void printDryRun(List<String> peers) {
        if (!plan.isRolling()) {
            streams.out().println("dry run, would drain " + String.join(", ", peers));
            return;
        }
        for (int from = 0; from < peers.size(); from += plan.batch()) {
            streams.out()
                    .println("dry run, would drain and return to service "
                            + String.join(", ", peers.subList(from, Math.min(peers.size(), from + plan.batch()))));
        }
    }
}
