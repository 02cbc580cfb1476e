package io.omnirelay.cli.common;

import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.meshkit.domain.access.Visibility;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.v1.HeldRight;
import io.meshkit.v1.WhoAmIResponse;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Predicts from the caller's rights which calls are worth making. A denied call is audited, and would hide the denials
 * that matter. A limited result that can only be empty would look as if there were no records.
 */
public record CallerRights(WhoAmIResponse caller) {
    /** Returns true if the caller may use the RPC for at least some records. */
    public boolean mayCall(MethodDescriptor<?, ?> method) {
        return hasScopeOf(method) || rightsFor(method).findAny().isPresent();
    }

    /** Returns true if the caller may use the RPC for at least some records of the kind. */
    public boolean mayCall(MethodDescriptor<?, ?> method, RecordKind<?> kind) {
        return hasScopeOf(method) || rightsFor(method).anyMatch(right -> Visibility.canCover(right, kind));
    }

    public boolean mayCallForAllRecords(MethodDescriptor<?, ?> method) {
        return hasScopeOf(method) || rightsFor(method).anyMatch(right -> !Visibility.isNarrowed(right));
    }

    private boolean hasScopeOf(MethodDescriptor<?, ?> method) {
        RpcRule rule = ruleOf(method);
        return caller.getScopesList().stream().anyMatch(scope -> RpcRule.includes(RpcRule.scope(scope), rule.scope()));
    }

    private Stream<HeldRight> rightsFor(MethodDescriptor<?, ?> method) {
        RpcRule rule = ruleOf(method);
        return caller.getRightsList().stream()
                .filter(right -> RpcRule.includes(right.getScope(), rule.scope())
                        && (right.getVerbsCount() == 0 || right.getVerbsList().contains(rule.rpcName())));
    }

    private static RpcRule ruleOf(MethodDescriptor<?, ?> method) {
        var schema = (ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
        return RpcRule.of(schema.getMethodDescriptor());
    }
}
