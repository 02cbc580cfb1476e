package io.meshkit.domain.rpc;

import com.google.protobuf.Message;
import io.meshkit.v1.AuditAction;
import io.meshkit.v1.EndConfigReleaseRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import java.util.List;
import java.util.Optional;

/** Tells what a command is for, where the name of its RPC does not. */
public final class AuditActions {
    private AuditActions() {}

    public static Optional<AuditAction> of(Message command) {
        return Optional.ofNullable(
                switch (command) {
                    case PutConfigRequest put when put.getFromRevision() > 0 -> AuditAction.AUDIT_ACTION_ROLLBACK;
                    case EndConfigReleaseRequest end ->
                        end.getPromotes() ? AuditAction.AUDIT_ACTION_PROMOTION : AuditAction.AUDIT_ACTION_ABORT;
                    case TransactRequest transaction
                    when isFailover(transaction.getOperationsList()) -> AuditAction.AUDIT_ACTION_FAILOVER;
                    default -> null;
                });
    }

    private static boolean isFailover(List<TransactionOperation> operations) {
        return operations.stream().anyMatch(TransactionOperation::hasPromoteCluster)
                && operations.stream().anyMatch(TransactionOperation::hasDemoteCluster);
    }
}
