package io.meshkit.server.quorum.members;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.internal.v1.FinalizeRequest;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FinalizeUpgradeRequest;
import io.meshkit.v1.MutationOptions;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the quorum of an older release to {@link FeatureLevel#OLDEST_SERVED} as soon as every member supports that
 * level, so that old data opens without a further step. It runs on every member, because the leader may run a release
 * that does not do this. Higher levels wait for the operator, who may still want to roll back. Thread-safe.
 */
public final class AutomaticUpgrade implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AutomaticUpgrade.class);
    private static final String PRINCIPAL = "meshkit:upgrade";
    private static final long INTERVAL_MS = 200;
    private static final long PROPOSAL_TIMEOUT_MS = 10_000;

    private final Replica replica;
    private final String clusterId;
    private final Upgrades upgrades;
    private final MemberCalls calls;
    private final BackgroundLoop loop = new BackgroundLoop("automatic-upgrade", this::step);

    private volatile Optional<RegistryException> obstacle = Optional.empty();

    /** The level never decreases. Every call asks for it, and must not fail here if the store becomes unreadable. */
    private volatile boolean isDone;

    /** Creates the task without starting it. */
    public AutomaticUpgrade(Replica replica, String clusterId, Upgrades upgrades, MemberCalls calls) {
        this.replica = replica;
        this.clusterId = clusterId;
        this.upgrades = upgrades;
        this.calls = calls;
    }

    public AutomaticUpgrade start() {
        loop.start();
        return this;
    }

    public boolean isDone() {
        if (!isDone && replica.featureLevel() >= FeatureLevel.OLDEST_SERVED) {
            isDone = true;
        }
        return isDone;
    }

    /** Returns what keeps the quorum from raising its level, if anything does. */
    public Optional<RegistryException> obstacle() {
        return isDone() ? Optional.empty() : obstacle;
    }

    private void step() throws InterruptedException {
        if (isDone()) {
            loop.close();
            return;
        }
        try {
            attempt();
        } catch (RuntimeException e) {
            LOG.debug("Failed to raise the feature level; will retry: {}", e.getMessage());
        }
        Thread.sleep(INTERVAL_MS);
    }

    void attempt() {
        int level = replica.featureLevel();
        Optional<NodeId> leader = replica.leader();
        try (StoreSnapshot view = replica.snapshot()) {
            // A new quorum has no key until its leader has raised it to the newest level.
            if (leader.isEmpty() || !PositionTokens.hasKey(view, clusterId)) {
                return;
            }
            if (StateMeta.checkNotRestoring(view).isPresent()) {
                report(RegistryException.of(
                        ErrorCode.NO_QUORUM,
                        levelNotServed(level) + "a restore is unfinished",
                        "Start the members with their former version and finish the restore, or create a new"
                                + " quorum from the backup with: omnirelay quorum recover --help"));
                return;
            }
        }
        Upgrades.Support support = upgrades.askMembers(FeatureLevel.OLDEST_SERVED);
        if (!support.problems().isEmpty()) {
            report(RegistryException.of(
                    ErrorCode.NO_QUORUM,
                    levelNotServed(level) + String.join("; ", support.problems()),
                    "Upgrade or start those members, or remove them from the quorum. It then raises its level"
                            + " by itself."));
            return;
        }
        obstacle = Optional.empty();
        MutationOptions options = MutationOptions.newBuilder()
                .setReason("feature level " + level + " is too old to be served")
                .build();
        Deadline deadline = Deadline.inMs(PROPOSAL_TIMEOUT_MS);
        if (replica.isLeader()) {
            upgrades.raise(
                    PRINCIPAL, options, FeatureLevel.OLDEST_SERVED, FeatureLevel.OLDEST_SERVED_VERSION, deadline);
        } else if (support.commonLevel() == FeatureLevel.OLDEST_SERVED) {
            // Only the leader may raise the level. One member supports no higher level, so finalizing stops at this
            // one.
            FinalizeRequest request = FinalizeRequest.newBuilder()
                    .setPrincipal(PRINCIPAL)
                    .setRequest(FinalizeUpgradeRequest.newBuilder().setOptions(options))
                    .build();
            Waits.await(
                    calls.call(
                            leader.get(), MemberNodeServiceGrpc.getFinishUpgradeMethod(), request, PROPOSAL_TIMEOUT_MS),
                    deadline);
        } else {
            // The leader runs this version, and does it by itself.
            return;
        }
        LOG.info("Raised the quorum's feature level from {} to {}", level, FeatureLevel.OLDEST_SERVED);
    }

    private void report(RegistryException error) {
        ErrorDetail detail = error.detail();
        if (obstacle.filter(known -> known.detail().equals(detail)).isEmpty()) {
            LOG.warn("This node cannot serve clients: {}. {}", detail.getMessage(), detail.getHint());
        }
        obstacle = Optional.of(error);
    }

    @Override
    public void close() {
        loop.close();
    }

    private static String levelNotServed(int level) {
        return "the quorum is at feature level " + level + ", and this version serves it only at level "
                + FeatureLevel.OLDEST_SERVED + " or higher. It cannot raise its level, because ";
    }
}
