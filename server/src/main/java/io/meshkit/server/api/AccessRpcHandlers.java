package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.AccessReview;
import io.meshkit.domain.access.Subjects;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.options.Scope;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.Spiffe;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.Credential;
import java.util.TreeSet;

/**
 * Handles the {@code CanI} RPC, which tells a caller whether it may use a given RPC, without making that call. An
 * administrator may also ask about another principal. Thread-safe; blocks.
 */
public final class AccessRpcHandlers {
    /** The placeholder authentication method of a principal that an administrator asks about. */
    private static final String HYPOTHETICAL_METHOD = "asked";

    private final Reads reads;
    private final AccessState access;

    public AccessRpcHandlers(Reads reads, AccessState access) {
        this.reads = reads;
        this.access = access;
    }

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
        boolean isAboutOther =
                !request.getPrincipal().isEmpty() && !request.getPrincipal().equals(principal.name());
        if (isAboutOther && !principal.holds(Scope.SCOPE_ADMIN, access.clock().millis())) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    principal.name() + " may not check the permissions of other principals",
                    "Use a credential that has mesh.admin for all records.");
        }
        AccessReview review = new AccessReview(
                rpc.access(), rpc.requestPrototype(), rpc.responsePrototype().getDescriptorForType(), request);
        return reads.readAtLevel(request.getRead(), deadline, (view, info) -> {
            long nowMs = access.clock().millis();
            Caller subject = isAboutOther ? otherCaller(view, request, nowMs) : principal.caller();
            return review.evaluate(view, access.grants(view, subject), nowMs)
                    .setReadInfo(info)
                    .build();
        });
    }

    private static Caller otherCaller(StoreView view, CanIRequest request, long nowMs) {
        TreeSet<String> groups = new TreeSet<>(request.getGroupsList());
        groups.addAll(Spiffe.groups(request.getPrincipal()));
        if (request.getWithKnownGroups()) {
            groups.addAll(Subjects.knownGroups(view, request.getPrincipal(), nowMs));
        }
        return new Caller(
                request.getPrincipal(),
                Credential.newBuilder()
                        .setMethod(HYPOTHETICAL_METHOD)
                        .addAllGroups(groups)
                        .build());
    }
}
