package io.meshkit.server.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.access.Target;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.kernel.Policies;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.policies.PolicyHandlers;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.services.ServiceKind;
import io.meshkit.options.VerbKind;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CanIRequest;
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
 * @param rpc the RPC to check
 * @param canIRequest the request that names the record, namespace, cluster or labels
 */
record AccessReview(Rpc rpc, CanIRequest canIRequest) {
    /**
     * Returns why the call would be denied, or null if it is allowed.
     *
     * @param nowMs Unix ms
     */
    @Nullable
    ErrorDetail refusal(StoreView view, Grants grants, long nowMs) {
        RpcRule rule = rpc.access();
        if (namesNoTarget() || !acceptsLimitedBindings()) {
            return grants.checkAccessToAllRecords(rule, nowMs);
        }
        Optional<RecordKind<?>> kind = rpc.recordKind();
        if (kind.isPresent()) {
            return recordRefusal(view, grants, kind.get(), nowMs);
        }
        return rpc.kind() == VerbKind.VERB_KIND_MUTATION
                ? grants.checkAccess(
                        rule,
                        new Target(
                                canIRequest.getNamespace(),
                                canIRequest.getClusterId(),
                                "",
                                canIRequest.getPeerRole(),
                                canIRequest.getLabelsMap()),
                        nowMs)
                : filterRefusal(grants, rule, nowMs);
    }

    /** Returns the sorted ids of the bindings that each allow the call. */
    List<String> allowingBindings(StoreView view, Grants grants, long nowMs) {
        return grants.bindingIds(rpc.access(), nowMs).stream()
                .filter(id -> refusal(view, grants.ofBinding(id), nowMs) == null)
                .toList();
    }

    /** Returns what action policies would require of the call, such as a reason or an approval. */
    List<PolicyRequirement> requirements(StoreView view) {
        if (rpc.kind() != VerbKind.VERB_KIND_MUTATION) {
            return List.of();
        }
        if (namesNoTarget()) {
            return PolicyHandlers.requirements(view, rpc.name());
        }
        return rpc.recordKind()
                .map(kind -> PolicyHandlers.requirements(
                        view,
                        rpc.name(),
                        new Policies.Subject(
                                namespace(kind),
                                cluster(view, kind),
                                kind.hasDocumentName() ? canIRequest.getName() : "")))
                .orElseGet(() -> PolicyHandlers.requirements(
                        view,
                        rpc.name(),
                        new Policies.Subject(canIRequest.getNamespace(), canIRequest.getClusterId(), "")));
    }

    /** Returns true if the request names no record, namespace, cluster, peer role or labels. */
    private boolean namesNoTarget() {
        return canIRequest.getNamespace().isEmpty()
                && canIRequest.getClusterId().isEmpty()
                && canIRequest.getPeerRole().isEmpty()
                && canIRequest.getLabelsCount() == 0
                && canIRequest.getName().isEmpty();
    }

    /** Returns true if a role binding that is limited to certain records can authorize this RPC. */
    private boolean acceptsLimitedBindings() {
        return switch (rpc.kind()) {
            case VERB_KIND_NODE -> rpc.access().needsPerRecordCheck();
            case VERB_KIND_MUTATION ->
                CommandHandlers.forRequest(rpc.requestPrototype()).allowsLimitedBindings();
            case VERB_KIND_READ, VERB_KIND_WATCH, VERB_KIND_UNSPECIFIED, UNRECOGNIZED -> true;
        };
    }

    /** Checks a list or watch, by building the filter that such a request would have. */
    private @Nullable ErrorDetail filterRefusal(Grants grants, RpcRule rule, long nowMs) {
        ErrorDetail refusal = grants.checkAccessToAllRecords(rule, nowMs);
        StringBuilder selector = new StringBuilder();
        canIRequest
                .getLabelsMap()
                .forEach((key, value) -> selector.append(selector.isEmpty() ? "" : ",")
                        .append(key)
                        .append('=')
                        .append(value));
        Message.Builder request = rpc.requestPrototype().newBuilderForType();
        setIfPresent(request, "namespace", canIRequest.getNamespace());
        setIfPresent(request, "cluster_id", canIRequest.getClusterId());
        setIfPresent(request, "label_selector", selector.toString());
        setIfPresent(request, "name", canIRequest.getName());
        setIfPresent(request, "scope", canIRequest.getName());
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
        RpcRule rule = rpc.access();
        RecordRef<T> ref = kind.ref(canIRequest.getName());
        T record = kind.get(view, ref);
        // For a record that does not exist, check the properties that it would have: namespace, cluster, config name,
        // peer role, lock name and labels.
        ErrorDetail refusal = record == null
                ? grants.checkAccess(
                        rule,
                        new Target(
                                namespace(kind),
                                cluster(view, kind),
                                kind == ConfigKind.CONFIG ? canIRequest.getName() : "",
                                kind == ServiceKind.SERVICE
                                        ? canIRequest.getName()
                                        : kind.hasPeerRole() ? canIRequest.getPeerRole() : "",
                                Target.lockName(ref),
                                canIRequest.getLabelsMap()),
                        nowMs)
                : grants.checkAccess(rule, ref, record, nowMs);
        return refusal == null
                        && rpc.kind() == VerbKind.VERB_KIND_MUTATION
                        && kind.isSystemRecord(canIRequest.getName())
                ? grants.checkAccessToSystemRecord(rule, ref, record, nowMs)
                : refusal;
    }

    /** Returns the namespace in the record's name, else the requested one; empty if the kind has none. */
    private String namespace(RecordKind<?> kind) {
        String namespaceInName = kind.namespace(canIRequest.getName());
        return !namespaceInName.isEmpty() || !kind.hasNamespace() ? namespaceInName : canIRequest.getNamespace();
    }

    /** Returns the existing record's cluster, else the requested one; empty if the kind has none. */
    private <T extends Message> String cluster(StoreView view, RecordKind<T> kind) {
        T record = kind.get(view, kind.ref(canIRequest.getName()));
        if (record != null) {
            return kind.cluster(record);
        }
        return kind.hasCluster() ? canIRequest.getClusterId() : "";
    }
}
