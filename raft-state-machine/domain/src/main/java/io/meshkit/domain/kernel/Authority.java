package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of a command's caller, which the state machine checks before it applies the command. An operation is
 * the request message of a mutation RPC. Each {@code check} method returns null if access is allowed, and otherwise the
 * error: FORBIDDEN, or UNAUTHENTICATED if the credential is no longer valid.
 *
 * <p>Immutable. Times are Unix ms; when a command is applied, they come from its log entry.
 */
public interface Authority {
    /** Allows everything. Used until the first role, binding or token exists. */
    Authority UNLIMITED = new Authority() {
        @Override
        public @Nullable ErrorDetail checkAccess(Message operation, long timeMs) {
            return null;
        }

        @Override
        public @Nullable ErrorDetail checkAccessToAllRecords(Message operation, long timeMs) {
            return null;
        }

        @Override
        public <T extends Message> @Nullable ErrorDetail checkAccess(
                Message operation, RecordRef<T> ref, @Nullable T record, long timeMs) {
            return null;
        }
    };

    /** Checks that the caller may use the RPC on a record that configures the registry itself. */
    default <T extends Message> @Nullable ErrorDetail checkAccessToSystemRecord(
            Message operation, RecordRef<T> ref, @Nullable T record, long timeMs) {
        return checkAccess(operation, ref, record, timeMs);
    }

    /** Returns true if the caller may use the RPC on every record as an administrator. */
    default boolean isAdministrator(Message operation, long timeMs) {
        return false;
    }

    /** Checks that the caller may use another RPC, such as a read, on this record. */
    default <T extends Message> @Nullable ErrorDetail checkAccess(
            RpcRule rule, RecordRef<T> ref, @Nullable T record, long timeMs) {
        return null;
    }

    /** Returns true if the caller may read the record, or learn that it does not exist. */
    default <T extends Message> boolean canRead(RecordRef<T> ref, @Nullable T record, long timeMs) {
        return true;
    }

    /**
     * Checks that the caller may refer to the other records that the operation names.
     *
     * @param operation a valid request, or its options
     */
    default @Nullable ErrorDetail checkReferences(StoreView view, Message operation, long timeMs) {
        return null;
    }

    /** Checks that the caller may use the RPC on at least some records. */
    @Nullable
    ErrorDetail checkAccess(Message operation, long timeMs);

    /** Checks that the caller may use the RPC on all records. */
    @Nullable
    ErrorDetail checkAccessToAllRecords(Message operation, long timeMs);

    /**
     * Checks that the caller may use the RPC on this record.
     *
     * @param record null if no record has that name
     */
    <T extends Message> @Nullable ErrorDetail checkAccess(
            Message operation, RecordRef<T> ref, @Nullable T record, long timeMs);

    /** Returns true if the access of the principal, which need not be the caller, was ended. */
    default boolean isBlocked(StoreView view, String principal) {
        return false;
    }

    /** Resolves the permissions of a command's caller. */
    @FunctionalInterface
    public interface Source {
        /**
         * Returns the caller's permissions.
         *
         * @param accessRevision the revision of the last access control change, or 0
         */
        Authority resolve(StoreView view, long accessRevision, Caller caller);
    }
}
