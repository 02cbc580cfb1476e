package io.meshkit.server.security.access;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.access.Visibility;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.visibility.LimitedReads;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetBindingRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.ListRebalanceStatusResponse;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.SimulatedLoad;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes reads and watches against the caller's role bindings, using the same store snapshot that serves the read.
 *
 * <p>A binding can be narrowed, that is, limited to certain namespaces, clusters or other records. A caller with such
 * bindings may use a filter that stays within them, or read a single record that they cover. Any other request is
 * denied as a whole, unless it asks for a result that is limited to what the caller may read. A denial does not reveal whether a record
 * exists. {@link Grants} holds a caller's permissions, and its {@code check} methods return an error, or null if access
 * is allowed. Thread-safe.
 */
public final class ReadAuthorizer {
    private static final @Nullable RpcRule ANY_RPC = null;

    private final AccessState access;
    private final Denials denials;

    public ReadAuthorizer(AccessState access, Denials denials) {
        this.access = access;
        this.denials = denials;
    }

    /**
     * Checks that the watch can only match records that the caller may see, or asks to be limited to them.
     *
     * @return the records to which the watch must be limited, or null if it needs no limit
     * @throws RegistryException FORBIDDEN or UNAUTHENTICATED
     */
    public @Nullable Visibility authorizeWatch(StoreView view, Principal principal, RpcRule rule, Message request) {
        Grants grants = access.grants(view, principal.caller());
        ErrorDetail refusal = checkFilter(grants, rule, request);
        if (refusal == null) {
            return null;
        }
        if (!mayLimit(grants, rule, request)) {
            throw deny(grants, refusal, rule);
        }
        return grants.visibility(rule, access.clock().millis());
    }

    private boolean mayLimit(Grants grants, RpcRule rule, Message request) {
        return LimitedReads.mayLimit(rule, request)
                && grants.checkAccess(rule, access.clock().millis()) == null;
    }

    /** Computes the response of a read. */
    public interface Query {
        /** Runs the query on the given records, or on all if that is null. */
        Message run(@Nullable Visibility visibility);
    }

    /**
     * Computes the response, and returns it if the caller may see it.
     *
     * @param record the response field that holds its single record, or null if there is none
     * @throws RegistryException FORBIDDEN or UNAUTHENTICATED
     */
    public Message authorizeRead(
            StoreView view,
            Principal principal,
            RpcRule rule,
            Message request,
            @Nullable FieldDescriptor record,
            Query query) {
        Grants grants = access.grants(view, principal.caller());
        ErrorDetail refusal = checkFilter(grants, rule, request);
        if (refusal == null || readsOwnBindings(grants, rule, request)) {
            // The caller must also be allowed to see the other records that the request refers to.
            ErrorDetail referenceRefusal =
                    grants.checkReferences(view, rule, request, access.clock().millis());
            if (referenceRefusal != null) {
                throw deny(grants, referenceRefusal, rule);
            }
            return withoutHiddenNodes(view, grants, rule, query.run(null));
        }
        if (mayLimit(grants, rule, request)) {
            return withoutHiddenNodes(
                    view,
                    grants,
                    rule,
                    query.run(grants.visibility(rule, access.clock().millis())));
        }
        // The request is not within the caller's bindings, so it is allowed only if the caller may use the RPC on at
        // least some records, and it returns one record that the caller may see.
        if (record == null || grants.checkAccess(rule, access.clock().millis()) != null) {
            throw deny(grants, refusal, rule);
        }
        Message response;
        try {
            response = query.run(null);
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.NOT_FOUND && !mayRevealNotFound(grants, rule, request)) {
                throw deny(grants, refusal, rule);
            }
            throw e;
        }
        RecordKind<?> kind = kindOf(record);
        if (kind == null || !covers(grants, rule, kind, recordOf(response, record, kind))) {
            throw deny(grants, refusal, rule);
        }
        return response;
    }

    /**
     * Removes the peers that the caller may not see from a rebalancing status. For a namespace without workers, the
     * status lists every peer that could own its shards, including those of other teams.
     */
    private Message withoutHiddenNodes(StoreView view, Grants grants, RpcRule rule, Message response) {
        long nowMs = access.clock().millis();
        if (!(response instanceof ListRebalanceStatusResponse statuses)
                || grants.checkAccessToAllRecords(rule, nowMs) == null) {
            return response;
        }
        ListRebalanceStatusResponse.Builder filteredResponse = statuses.toBuilder();
        for (RebalanceStatus.Builder status : filteredResponse.getStatusesBuilderList()) {
            List<SimulatedLoad> loads = status.getLoadsList().stream()
                    .filter(load -> grants.mayRevealPeer(view, rule, status.getNamespace(), load.getNodeId(), nowMs))
                    .toList();
            status.clearLoads().addAllLoads(loads);
        }
        return filteredResponse.build();
    }

    /**
     * Extracts the record from the response. A config document is stored in the response in serialized form, as an
     * unknown field, and its content is left unparsed because parsing could take 50 times the memory.
     */
    private static Message recordOf(Message response, FieldDescriptor record, RecordKind<?> kind) {
        var encodedRecords =
                response.getUnknownFields().getField(record.getNumber()).getLengthDelimitedList();
        return encodedRecords.isEmpty()
                ? (Message) response.getField(record)
                : kind.read(encodedRecords.getFirst().toByteArray());
    }

    /** Returns true if the caller's bindings cover the requested peer id, so that NOT_FOUND reveals nothing. */
    private boolean mayRevealNotFound(Grants grants, RpcRule rule, Message request) {
        return request instanceof GetPeerRequest get
                && grants.checkAccess(
                                rule,
                                PeerKind.PEER.ref(get.getId()),
                                null,
                                access.clock().millis())
                        == null;
    }

    /** Returns true if the request reads the caller's own bindings, which every reader may do. */
    private boolean readsOwnBindings(Grants grants, RpcRule rule, Message request) {
        long nowMs = access.clock().millis();
        if (grants.checkAccess(rule, nowMs) != null) {
            return false;
        }
        return switch (request) {
            case GetBindingRequest get -> grants.bindingIds(ANY_RPC, nowMs).contains(get.getId());
            case ListBindingsRequest list ->
                list.getPrincipal().equals(grants.caller().principal());
            default -> false;
        };
    }

    private @Nullable ErrorDetail checkFilter(Grants grants, RpcRule rule, Message request) {
        return grants.checkFilter(rule, request, access.clock().millis());
    }

    private static @Nullable RecordKind<?> kindOf(FieldDescriptor record) {
        for (RecordKind<?> kind : RecordKinds.ALL) {
            if (kind.name().equals(record.getName())) {
                return kind;
            }
        }
        return null;
    }

    @SuppressWarnings("unchecked") // kindOf has matched the kind to the record's field
    private <T extends Message> boolean covers(Grants grants, RpcRule rule, RecordKind<T> kind, Message record) {
        T typed = (T) record;
        return grants.checkAccess(rule, kind.refOf(typed), typed, access.clock().millis()) == null;
    }

    private RegistryException deny(Grants grants, ErrorDetail refusal, RpcRule rule) {
        return denials.deny(
                refusal, grants.caller().principal(), grants.caller().credentialLabel(), rule.rpcName());
    }

    /** Returns the time, in Unix ms, by which bindings and tokens expire on this node. */
    public long nowMs() {
        return access.clock().millis();
    }
}
