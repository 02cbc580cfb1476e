package io.meshkit.domain;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.access.Target;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.kernel.Policies;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.policies.PolicyHandlers;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.services.ServiceKind;
import io.meshkit.options.VerbKind;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PolicyRequirement;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a {@code CanI} request, like Kubernetes' access review: whether a caller may use an RPC on a given record
 * or filter, and what action policies (rules that demand a reason, ticket or approval) would require of the call. It
 * follows the same rules as a real call, in which role bindings apply differently to a single record than to a list.
 *
 * @param rule the rule of the RPC to check
 * @param requestPrototype its empty request
 * @param response the type of its response
 * @param canIRequest the request that names the record, namespace, cluster or labels
 */
public record AccessReview(RpcRule rule, Message requestPrototype, Descriptor response, CanIRequest canIRequest) {
    /** The RPCs that decide an approval. They are authorized against the records of the mutation to be approved. */
    private static final List<String> APPROVAL_RPCS = List.of("ApproveMutation", "RejectMutation");

    /** Returns the kind of the single record that the RPC acts on, if any. Lease RPCs count as acting on a peer. */
    public static Optional<RecordKind<?>> recordKind(RpcRule rule, Descriptor response) {
        if (rule.needsPerRecordCheck()) {
            return Optional.of(PeerKind.PEER);
        }
        if (APPROVAL_RPCS.contains(rule.rpcName())) {
            return Optional.empty();
        }
        return response.getFields().stream()
                .filter(field -> !field.isRepeated())
                .map(FieldDescriptor::getName)
                .filter(RecordKinds.names()::contains)
                .findFirst()
                .map(RecordKinds::ofName);
    }

    public CanIResponse.Builder evaluate(StoreView view, Grants grants, long nowMs) {
        ErrorDetail refusal = refusal(view, grants, nowMs);
        CanIResponse.Builder answer = CanIResponse.newBuilder()
                .setAllowed(refusal == null)
                .addAllBindings(allowingBindings(view, grants, nowMs))
                .setPrincipal(grants.caller().principal())
                .addAllRights(grants.heldRights(nowMs))
                .setScope(RpcRule.scopeName(rule.scope()));
        return refusal == null ? answer.addAllRequirements(requirements(view)) : answer.setReason(refusal.getMessage());
    }

    /**
     * Returns why the call would be denied, or null if it is allowed.
     *
     * @param nowMs Unix ms
     */
    private @Nullable ErrorDetail refusal(StoreView view, Grants grants, long nowMs) {
        if (namesNoTarget() || !acceptsLimitedBindings()) {
            return grants.checkAccessToAllRecords(rule, nowMs);
        }
        Optional<RecordKind<?>> kind = recordKind(rule, response);
        if (kind.isPresent()) {
            // As in a real read, a request that stays within the bindings is allowed whatever the record is.
            return rule.kind() == VerbKind.VERB_KIND_READ && filterRefusal(grants, nowMs) == null
                    ? null
                    : recordRefusal(view, grants, kind.get(), nowMs);
        }
        return rule.kind() == VerbKind.VERB_KIND_MUTATION
                ? grants.checkAccess(
                        rule,
                        new Target(
                                canIRequest.getNamespace(),
                                canIRequest.getClusterId(),
                                "",
                                canIRequest.getPeerRole(),
                                canIRequest.getLabelsMap()),
                        nowMs)
                : filterRefusal(grants, nowMs);
    }

    /** Returns the sorted ids of the bindings that each allow the call. */
    private List<String> allowingBindings(StoreView view, Grants grants, long nowMs) {
        return grants.bindingIds(rule, nowMs).stream()
                .filter(id -> refusal(view, grants.ofBinding(id), nowMs) == null)
                .toList();
    }

    /** Returns what action policies would require of the call, such as a reason or an approval. */
    private List<PolicyRequirement> requirements(StoreView view) {
        if (rule.kind() != VerbKind.VERB_KIND_MUTATION) {
            return List.of();
        }
        if (namesNoTarget()) {
            return PolicyHandlers.requirements(view, rule.rpcName(), null);
        }
        return recordKind(rule, response)
                .map(kind -> PolicyHandlers.requirements(
                        view,
                        rule.rpcName(),
                        new Policies.Subject(
                                namespace(kind), cluster(view, kind), kind.hasDocumentName() ? name() : "")))
                .orElseGet(() -> PolicyHandlers.requirements(
                        view,
                        rule.rpcName(),
                        new Policies.Subject(canIRequest.getNamespace(), canIRequest.getClusterId(), "")));
    }

    /** Bindings treat the name of a service as a peer role, so either of the two names it. */
    private String name() {
        return canIRequest.getName().isEmpty() && recordKind(rule, response).equals(Optional.of(ServiceKind.SERVICE))
                ? canIRequest.getPeerRole()
                : canIRequest.getName();
    }

    /** Returns true if the request names no record, namespace, cluster, peer role or labels. */
    private boolean namesNoTarget() {
        return canIRequest.getNamespace().isEmpty()
                && canIRequest.getClusterId().isEmpty()
                && canIRequest.getPeerRole().isEmpty()
                && canIRequest.getLabelsCount() == 0
                && name().isEmpty();
    }

    /** Returns true if a role binding that is limited to certain records can authorize this RPC. */
    private boolean acceptsLimitedBindings() {
        return switch (rule.kind()) {
            case VERB_KIND_NODE -> rule.needsPerRecordCheck();
            case VERB_KIND_DOWNLOAD -> false;
            case VERB_KIND_MUTATION ->
                CommandHandlers.forRequest(requestPrototype).allowsLimitedBindings();
            case VERB_KIND_READ, VERB_KIND_WATCH, VERB_KIND_UNSPECIFIED, UNRECOGNIZED -> true;
        };
    }

    /** Checks a list or watch, by building the filter that such a request would have. */
    private @Nullable ErrorDetail filterRefusal(Grants grants, long nowMs) {
        ErrorDetail refusal = grants.checkAccessToAllRecords(rule, nowMs);
        StringBuilder selector = new StringBuilder();
        canIRequest
                .getLabelsMap()
                .forEach((key, value) -> selector.append(selector.isEmpty() ? "" : ",")
                        .append(key)
                        .append('=')
                        .append(value));
        Message.Builder request = requestPrototype.newBuilderForType();
        setIfPresent(request, "namespace", canIRequest.getNamespace());
        setIfPresent(request, "cluster_id", canIRequest.getClusterId());
        setIfPresent(request, "label_selector", selector.toString());
        setIfPresent(request, "name", name());
        setIfPresent(request, "scope", name());
        setIfPresent(request, "role", canIRequest.getPeerRole());
        return refusal == null || grants.coversFilter(rule, request.build(), nowMs) ? null : refusal;
    }

    private static void setIfPresent(Message.Builder request, String name, String value) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
        if (field != null && field.getJavaType() == FieldDescriptor.JavaType.STRING && !field.isRepeated()) {
            request.setField(field, value);
        }
    }

    /**
     * Checks access to one record. Changing a system record, which configures the registry itself, needs an extra
     * check.
     */
    private <T extends Message> @Nullable ErrorDetail recordRefusal(
            StoreView view, Grants grants, RecordKind<T> kind, long nowMs) {
        RecordRef<T> ref = kind.ref(name());
        T record = kind.get(view, ref);
        // For a record that does not exist, check the properties that it would have: namespace, cluster, config name,
        // peer role, lock name and labels.
        ErrorDetail refusal = record == null
                ? grants.checkAccess(
                        rule,
                        new Target(
                                namespace(kind),
                                cluster(view, kind),
                                kind == ConfigKind.CONFIG ? name() : "",
                                kind == ServiceKind.SERVICE
                                        ? name()
                                        : kind.hasPeerRole() ? canIRequest.getPeerRole() : "",
                                Target.lockName(ref),
                                canIRequest.getLabelsMap()),
                        nowMs)
                : grants.checkAccess(rule, ref, record, nowMs);
        return refusal == null && rule.kind() == VerbKind.VERB_KIND_MUTATION && kind.isSystemRecord(name())
                ? grants.checkAccessToSystemRecord(rule, ref, record, nowMs)
                : refusal;
    }

    /** Returns the namespace in the record's name, else the requested one; empty if the kind has none. */
    private String namespace(RecordKind<?> kind) {
        String namespaceInName = kind.namespace(name());
        return !namespaceInName.isEmpty() || !kind.hasNamespace() ? namespaceInName : canIRequest.getNamespace();
    }

    /** Returns the existing record's cluster, else the requested one; empty if the kind has none. */
    private <T extends Message> String cluster(StoreView view, RecordKind<T> kind) {
        T record = kind.get(view, kind.ref(name()));
        if (record != null) {
            return kind.cluster(record);
        }
        return kind.hasCluster() ? canIRequest.getClusterId() : "";
    }
}
