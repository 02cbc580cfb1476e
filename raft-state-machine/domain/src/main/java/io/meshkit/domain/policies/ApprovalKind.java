package io.meshkit.domain.policies;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ApprovalVote;
import io.meshkit.v1.Command;
import io.meshkit.v1.RegistryRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines how approval records are stored: keyed by id, and indexed by requester and by expiry. An approval is a
 * pending request for other people to approve a mutation, as a policy requires. The mutation itself is in a separate
 * row, which is removed with the approval.
 */
public final class ApprovalKind extends AbstractRecordKind<Approval> {
    public static final ApprovalKind APPROVAL = new ApprovalKind();

    private ApprovalKind() {
        super(
                RegistryRecord.RecordCase.APPROVAL,
                Approval.getDefaultInstance(),
                Approval::getId,
                Approval::getMeta,
                (approval, meta) -> approval.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setApproval,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(ApprovalHandlers.all(handlers::mutation));
        handlers.addQueries(PolicyQueries.approvals());
    }

    /** Returns the key prefix of the index rows of a requester's approvals; the approval's id follows. */
    public static byte[] byRequesterPrefix(String requester) {
        return new KeyWriter()
                .tag(RowKeys.APPROVALS_BY_REQUESTER)
                .text(requester)
                .toBytes();
    }

    /** Stages the mutation that is to be approved. */
    public static void putMutation(CommandContext context, String id, Command mutation) {
        context.putMeta(mutationKey(id), mutation);
    }

    /** Returns the mutation that is to be approved, or null. */
    public static @Nullable Command mutation(StoreView view, String id) {
        byte[] row = view.get(Tables.META, mutationKey(id));
        return row == null ? null : Bytes.parse(Command.parser(), row);
    }

    private static byte[] mutationKey(String id) {
        return ("approval/" + id).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public List<byte[]> indexKeys(Approval approval) {
        return List.of(
                new KeyWriter()
                        .tag(RowKeys.APPROVALS_BY_REQUESTER)
                        .text(approval.getRequester())
                        .text(approval.getId())
                        .toBytes(),
                new KeyWriter()
                        .tag(RowKeys.APPROVALS_BY_EXPIRY)
                        .number(Times.unixMs(approval.getExpiresAt()))
                        .text(approval.getId())
                        .toBytes());
    }

    @Override
    public void onChange(
            CommandContext context, RecordRef<Approval> ref, @Nullable Approval before, @Nullable Approval after) {
        if (after == null) {
            context.deleteMeta(mutationKey(ref.name()));
        }
    }

    @Override
    public void onAccessEnded(CommandContext context, AccessEnd end) {
        for (Approval approval : all(context.view())) {
            List<ApprovalVote> votes = approval.getApprovedByList().stream()
                    .filter(vote -> !vote.getPrincipal().equals(end.getPrincipal()))
                    .toList();
            if (approval.getRequester().equals(end.getPrincipal())) {
                context.remove(refOf(approval), approval);
            } else if (votes.size() < approval.getApprovedByCount()) {
                context.change(
                        refOf(approval),
                        approval,
                        approval.toBuilder()
                                .clearApprovedBy()
                                .addAllApprovedBy(votes)
                                .build());
            }
        }
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.APPROVALS_MAX;
    }
}
