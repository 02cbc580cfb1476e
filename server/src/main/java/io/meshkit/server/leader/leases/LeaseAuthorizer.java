package io.meshkit.server.leader.leases;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.Message;
import io.meshkit.domain.Applied;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.Denials;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes lease RPCs for callers whose role bindings are limited to certain records. A caller may use an RPC on a
 * lease if it may use it on the record that owns the lease, such as a peer (a service instance).
 *
 * <p>If no lease with a requested id exists, there is no owner to check, and the lease is reported as ended.
 * Thread-safe; may block while this node catches up with the leader.
 *
 * @param denials records denied calls for the audit log
 */
public record LeaseAuthorizer(
        AccessState access, Replica replica, ReadBarrier barrier, Denials denials, OwnerChecks ownerChecks) {

    /**
     * Checks the caller's access to each lease.
     *
     * @return the ids that could not be checked because they have no lease, for {@link #hideUnchecked}
     * @throws io.meshkit.api.RegistryException FORBIDDEN if the caller may not access one of the leases
     */
    Set<Long> authorize(Principal principal, RpcRule rule, List<Long> ids, Deadline deadline) {
        // No error means that the caller may use the RPC on all records, so no check per lease is needed.
        if (principal.grants().checkAccessToAllRecords(rule, access.clock().millis()) == null) {
            return Set.of();
        }
        if (!allExistLocally(ids)) {
            // Catch up with the leader first: a lease just granted through another node may not be applied here yet.
            barrier.confirm(deadline);
        }
        Set<Long> uncheckedIds = new HashSet<>();
        try (StoreSnapshot view = replica.snapshot()) {
            Grants grants = access.grants(view, principal.caller());
            OwnerChecks.Call call =
                    ownerChecks.startCall(view, grants, rule, access.clock().millis());
            for (long id : new LinkedHashSet<>(ids)) {
                LeaseRow lease = LeaseRows.get(view, id);
                if (lease == null) {
                    uncheckedIds.add(id);
                    continue;
                }
                ErrorDetail refusal =
                        call.check(RecordKinds.ofName(lease.getKind()).ref(lease.getName()));
                if (refusal != null) {
                    throw denials.deny(
                            refusal, principal.name(), principal.caller().credentialLabel(), rule.rpcName());
                }
            }
        }
        return uncheckedIds;
    }

    /**
     * Reports the unchecked leases as ended, whatever their state. Lease ids are predictable, so a caller could
     * otherwise request a future id and see a lease that was granted to someone else after the check.
     */
    static List<LeaseStatus> hideUnchecked(List<LeaseStatus> leases, Set<Long> uncheckedIds) {
        return leases.stream()
                .map(lease -> uncheckedIds.contains(lease.getId()) && lease.getState() != LeaseState.LEASE_STATE_ENDED
                        ? LeaseStatus.newBuilder()
                                .setId(lease.getId())
                                .setState(LeaseState.LEASE_STATE_ENDED)
                                .build()
                        : lease)
                .toList();
    }

    private boolean allExistLocally(List<Long> ids) {
        return replica.read(view -> ids.stream().distinct().allMatch(id -> LeaseRows.get(view, id) != null));
    }

    /**
     * Checks a caller's access to the records that own leases, without reading large records again and again. Often the
     * name of the record decides. Otherwise, a successful check of a large record is remembered until the record changes,
     * within 1/64 of the heap. Thread-safe.
     */
    public static final class OwnerChecks implements ApplyListener {
        private static final int SMALL_RECORD_BYTES_MAX = 4 << 10;
        private static final int RIGHTS_PER_RECORD_MAX = 4;
        private static final int ENTRY_BYTES = 768;

        private record Owner(String kind, String name) {}

        private final Replica replica;
        /** The hashes of the rights that are known to cover each record. */
        private final Cache<Owner, List<HashCode>> allowed = CacheBuilder.newBuilder()
                .maximumSize(Runtime.getRuntime().maxMemory() / 64 / ENTRY_BYTES)
                .build();

        public OwnerChecks(Replica replica) {
            this.replica = replica;
        }

        @Override
        public void onApplied(long index, Applied applied) {
            if (allowed.asMap().isEmpty()) {
                return;
            }
            // A copy from another region replaces records without listing them as changes.
            if (applied.concernsRegions()) {
                allowed.invalidateAll();
            }
            for (AuditEntry entry : applied.entries()) {
                entry.getChangesList()
                        .forEach(change -> allowed.invalidate(new Owner(change.getKind(), change.getName())));
            }
        }

        @Override
        public void onStateReplaced(long index) {
            allowed.invalidateAll();
        }

        Call startCall(StoreView view, Grants grants, RpcRule rule, long nowMs) {
            return new Call(view, grants, rule, nowMs);
        }

        /** The checks of one call. Not thread-safe. */
        final class Call {
            private final StoreView view;
            private final Grants grants;
            private final RpcRule rule;
            private final long nowMs;
            private @Nullable HashCode rightsHash;

            private Call(StoreView view, Grants grants, RpcRule rule, long nowMs) {
                this.view = view;
                this.grants = grants;
                this.rule = rule;
                this.nowMs = nowMs;
            }

            /** Returns an error unless the caller may use the RPC on the record. */
            <T extends Message> @Nullable ErrorDetail check(RecordRef<T> ref) {
                ErrorDetail rpcRefusal = grants.checkAccess(rule, nowMs);
                if (rpcRefusal != null) {
                    return rpcRefusal;
                }
                // A binding for a role covers every missing peer, so the name of a peer proves nothing.
                if (!ref.kind().hasPeerRole() && grants.checkAccess(rule, ref, null, nowMs) == null) {
                    return null;
                }
                Owner owner = new Owner(ref.kind().name(), ref.name());
                List<HashCode> knownRights = allowed.getIfPresent(owner);
                if (knownRights != null && knownRights.contains(rightsHash())) {
                    return null;
                }
                byte[] row = view.get(Tables.RECORDS, ref.key());
                ErrorDetail refusal = grants.checkAccess(
                        rule, ref, row == null ? null : ref.kind().read(row), nowMs);
                if (refusal == null && row != null && row.length > SMALL_RECORD_BYTES_MAX) {
                    remember(owner, ref.key(), row);
                }
                return refusal;
            }

            private void remember(Owner owner, byte[] key, byte[] checkedRow) {
                // A change after this line discards the list, and the comparison below finds an earlier one.
                List<HashCode> knownRights = allowed.asMap().computeIfAbsent(owner, _ -> new CopyOnWriteArrayList<>());
                try (StoreSnapshot newest = replica.snapshot()) {
                    if (!Arrays.equals(checkedRow, newest.get(Tables.RECORDS, key))) {
                        allowed.invalidate(owner);
                    } else if (!knownRights.contains(rightsHash())) {
                        if (knownRights.size() >= RIGHTS_PER_RECORD_MAX) {
                            knownRights.clear();
                        }
                        knownRights.add(rightsHash());
                    }
                }
            }

            /** Changes as soon as one of the caller's bindings changes or expires. */
            private HashCode rightsHash() {
                if (rightsHash == null) {
                    Hasher hasher = Hashing.sha256().newHasher().putUnencodedChars(rule.rpcName());
                    grants.heldRights(nowMs)
                            .forEach(right ->
                                    hasher.putInt(right.getSerializedSize()).putBytes(right.toByteArray()));
                    rightsHash = hasher.hash();
                }
                return rightsHash;
            }
        }
    }
}
