package io.meshkit.server.leases;

import com.google.protobuf.Message;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.access.VerbRule;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.records.RecordKinds;
import io.meshkit.raft.Replica;
import io.meshkit.server.access.AccessState;
import io.meshkit.server.access.Denials;
import io.meshkit.server.access.Principal;
import io.meshkit.server.verbs.leader.Barrier;
import io.meshkit.server.verbs.waiting.Deadline;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeaseRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks calls about leases against their callers' bindings: a caller that may use the RPC on a peer may use it on the
 * peer's lease.
 *
 * <p>A lease that has ended belongs to nobody, and is reported as ended. Thread: any number; may block for a read
 * barrier.
 */
public final class LeaseRights {
    private final AccessState access;
    private final Replica replica;
    private final Barrier barrier;
    private final Denials denials;

    public LeaseRights(AccessState access, Replica replica, Barrier barrier, Denials denials) {
        this.access = access;
        this.replica = replica;
        this.barrier = barrier;
        this.denials = denials;
    }

    /** @throws io.meshkit.api.RegistryException FORBIDDEN if the caller has no right to one of the leases */
    void require(Principal principal, VerbRule rule, List<Long> ids, Deadline deadline) {
        if (principal.grants().refusalAnywhere(rule, access.clock().millis()) == null) {
            return;
        }
        if (!allKnown(ids)) {
            // A lease granted a moment ago through another node would look as if it had ended.
            barrier.confirm(deadline);
        }
        try (StoreSnapshot view = replica.snapshot()) {
            Grants grants = access.grants(view, principal.caller());
            for (long id : ids) {
                LeaseRow lease = LeaseRows.get(view, id);
                ErrorDetail refusal =
                        lease == null ? null : refusal(view, grants, rule, RecordKinds.ofName(lease.getKind()), lease);
                if (refusal != null) {
                    throw denials.deny(
                            refusal, principal.name(), principal.caller().proof(), rule.verb());
                }
            }
        }
    }

    private boolean allKnown(List<Long> ids) {
        try (StoreSnapshot view = replica.snapshot()) {
            return ids.stream().allMatch(id -> LeaseRows.get(view, id) != null);
        }
    }

    private <T extends Message> @Nullable ErrorDetail refusal(
            StoreView view, Grants grants, VerbRule rule, RecordKind<T> kind, LeaseRow lease) {
        var ref = RecordKinds.ref(kind, lease.getName());
        return grants.refusal(rule, ref, kind.get(view, ref), access.clock().millis());
    }
}
