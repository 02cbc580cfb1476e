package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.Scope;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.Spiffe;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.Credential;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ReadInfo;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Handles the {@code CanI} RPC, which tells a caller whether it may use a given RPC, without making that call. An
 * administrator may also ask about another principal. Thread-safe; blocks.
 */
public record AccessRpcHandlers(Reads reads, AccessState access) {
    /** The placeholder authentication method of a principal that an administrator asks about. */
    private static final String HYPOTHETICAL_METHOD = "asked";

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(CanIRequest.class, this::canI);
    }

    private Message canI(CanIRequest request, Principal principal, Deadline deadline) {
        Rpc rpc = Contract.rpc(request.getVerb())
                .orElseThrow(() -> RegistryException.invalidField(
                        "verb",
                        "the operation to check (verb) is not the name of an RPC",
                        GrantValidator.suggestRpc(
                                request.getVerb(),
                                Contract.rpcs().stream().map(Rpc::name).toList())));
        Caller caller = principal.caller();
        if (!request.getPrincipal().isEmpty() && !request.getPrincipal().equals(principal.name())) {
            if (!principal.holds(Scope.SCOPE_ADMIN, access.clock().millis())) {
                throw RegistryException.of(
                        ErrorCode.FORBIDDEN,
                        principal.name() + " may not check the permissions of other principals",
                        "Use a credential that has mesh.admin for all records.");
            }
            caller = new Caller(
                    request.getPrincipal(),
                    Credential.newBuilder()
                            .setMethod(HYPOTHETICAL_METHOD)
                            .addAllGroups(groups(request))
                            .build());
        }
        Caller subject = caller;
        AccessReview review = new AccessReview(rpc, request);
        // Evaluates against the store at the consistency level that the request asks for.
        return reads.readAtLevel(request.getRead(), deadline, (view, info) -> evaluate(view, info, subject, review));
    }

    /** Returns the groups named in the request, plus those derived from the principal's SPIFFE id. */
    private static SortedSet<String> groups(CanIRequest request) {
        TreeSet<String> groups = new TreeSet<>(request.getGroupsList());
        groups.addAll(Spiffe.groups(request.getPrincipal()));
        return groups;
    }

    private CanIResponse evaluate(StoreView view, ReadInfo info, Caller subject, AccessReview review) {
        Grants grants = access.grants(view, subject);
        long nowMs = access.clock().millis();
        RpcRule rule = review.rpc().access();
        ErrorDetail refusal = review.refusal(view, grants, nowMs);
        CanIResponse.Builder response = CanIResponse.newBuilder()
                .setAllowed(refusal == null)
                .addAllBindings(review.allowingBindings(view, grants, nowMs))
                .setPrincipal(subject.principal())
                .addAllRights(grants.heldRights(nowMs))
                .setScope(RpcRule.scopeName(rule.scope()))
                .setReadInfo(info);
        if (refusal == null) {
            response.addAllRequirements(review.requirements(view));
        } else {
            response.setReason(refusal.getMessage());
        }
        return response.build();
    }
}
