package io.meshkit.domain.upkeep;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Dedupe;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.peers.PeerIndexes;
import io.meshkit.domain.policies.ExpiredApprovals;
import io.meshkit.domain.records.UpkeepHandler;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.shards.DeletedShards;
import io.meshkit.domain.shards.ShardLabelIndex;
import io.meshkit.domain.time.DeadlineCorrector;
import io.meshkit.domain.time.RewindHandler;
import io.meshkit.domain.usage.StorageLimits;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ChargeRecordsRequest;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.ForgetExpiredRequest;
import io.meshkit.v1.IndexShardLabelsRequest;
import io.meshkit.v1.InstallQuorumKeyRequest;
import io.meshkit.v1.MoveDeadlinesRequest;
import io.meshkit.v1.NoteReloadRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RemoveLeftPeersRequest;
import io.meshkit.v1.RemoveUnusedRecordsRequest;
import io.meshkit.v1.SetPeerLimitRequest;
import io.meshkit.v1.SetStorageLimitsRequest;
import java.util.List;

/**
 * Handles the internal maintenance commands that only the Raft leader proposes. They install the key that signs page
 * cursors, compact the journal (the change history), remove expired approvals, departed peers and unused records, and build the shard
 * label index. Others set limits, repair the state machine's clock, audit a configuration reload, and raise the
 * feature level (the replicated number that enables new behaviour) after an upgrade.
 *
 * <p>Each handler consists of a request type, a validation, which may be empty, and an action. {@code RewindHandler}
 * moves the clock back, and MoveDeadlines then corrects the stored deadlines. A {@code nextStep} action processes one
 * batch of a long task.
 */
public final class UpkeepHandlers {
    private UpkeepHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                UpkeepHandler.accepting(
                        InstallQuorumKeyRequest.getDefaultInstance(),
                        UpkeepHandlers::check,
                        UpkeepHandlers::installKey),
                UpkeepHandler.accepting(
                        CompactJournalRequest.getDefaultInstance(),
                        UpkeepHandlers::check,
                        UpkeepHandlers::compactJournal),
                UpkeepHandler.accepting(
                        ForgetExpiredRequest.getDefaultInstance(),
                        (request, check) -> {},
                        (context, request) -> ExpiredApprovals.sweep(context)),
                UpkeepHandler.accepting(
                        RemoveLeftPeersRequest.getDefaultInstance(), LeftPeers::check, LeftPeers::remove),
                UpkeepHandler.accepting(
                        RemoveUnusedRecordsRequest.getDefaultInstance(), UnusedRecords::check, UnusedRecords::remove),
                UpkeepHandler.accepting(
                        IndexShardLabelsRequest.getDefaultInstance(),
                        (request, check) -> {},
                        (context, request) -> ShardLabelIndex.nextStep(context)),
                UpkeepHandler.accepting(
                        SetPeerLimitRequest.getDefaultInstance(),
                        UpkeepHandlers::check,
                        (context, request) -> context.setPeerLimit(request.getPeersMax())),
                UpkeepHandler.accepting(
                        SetStorageLimitsRequest.getDefaultInstance(), StorageLimits::check, StorageLimits::set),
                UpkeepHandler.accepting(
                        ChargeRecordsRequest.getDefaultInstance(),
                        (request, check) -> {},
                        (context, request) -> context.storageAccounts().continueRecount()),
                new RewindHandler(),
                UpkeepHandler.accepting(
                        MoveDeadlinesRequest.getDefaultInstance(),
                        (request, check) -> {},
                        (context, request) -> DeadlineCorrector.nextStep(context)),
                UpkeepHandler.accepting(
                        NoteReloadRequest.getDefaultInstance(),
                        (request, check) -> {},
                        (context, request) -> context.forceAuditEntry()),
                UpkeepHandler.accepting(
                        RaiseFeatureLevelRequest.getDefaultInstance(),
                        UpkeepHandlers::check,
                        UpkeepHandlers::raiseFeatureLevel));
    }

    private static void check(InstallQuorumKeyRequest request, Check check) {
        check.that(
                        request.getKey().size() == PositionTokens.KEY_BYTES,
                        "key",
                        "the quorum's signing key has the wrong length",
                        "Specify " + PositionTokens.KEY_BYTES + " random bytes.")
                .required("clusterId", request.getClusterId(), "Specify the quorum's id.");
    }

    /**
     * Installs the key that signs page cursors, unless one exists. Two successive leaders may each have proposed one.
     */
    private static void installKey(CommandContext context, InstallQuorumKeyRequest request) {
        if (!PositionTokens.hasKey(context.view(), request.getClusterId())) {
            context.installQuorumKey(request.getKey(), request.getClusterId());
        }
    }

    private static void check(CompactJournalRequest request, Check check) {
        check.that(
                request.getKeepFromRevision() > 0,
                () -> Errors.notPositive("keepFromRevision", request.getKeepFromRevision()));
    }

    private static void check(RaiseFeatureLevelRequest request, Check check) {
        check.that(request.getLevel() > 0, () -> Errors.notPositive("level", request.getLevel()));
    }

    private static void check(SetPeerLimitRequest request, Check check) {
        check.that(request.getPeersMax() > 0, () -> Errors.notPositive("peersMax", request.getPeersMax()));
    }

    private static void raiseFeatureLevel(CommandContext context, RaiseFeatureLevelRequest request) {
        if (request.getLevel() > context.featureLevel()) {
            // Build the indexes that the new level introduces: those of peers at once, and that of shard labels in
            // batches.
            PeerIndexes.backfill(context.view(), context.featureLevel(), request.getLevel(), context::putIndexRow);
            ShardLabelIndex.begin(context, request.getLevel());
            DeletedShards.begin(context, request.getLevel());
            Dedupe.onFeatureLevelRaised(context, request.getLevel());
            if (context.featureLevel() < FeatureLevel.STORAGE_CHARGES
                    && request.getLevel() >= FeatureLevel.STORAGE_CHARGES) {
                context.storageAccounts().startRecount();
                context.storageAccounts().continueRecount();
            }
            context.raiseFeatureLevel(request.getLevel(), request.getVersion());
        }
    }

    private static void compactJournal(CommandContext context, CompactJournalRequest request) {
        context.compactJournal(request.getKeepFromRevision());
    }
}
