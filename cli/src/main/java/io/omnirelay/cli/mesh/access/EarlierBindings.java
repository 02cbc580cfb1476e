package io.omnirelay.cli.mesh.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.summaries.RecordSummaries;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RevokeAccessRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Streams;
import java.util.List;

/**
 * The bindings that a principal has from before a {@code mesh access grant}. A token has all bindings of its principal,
 * so they add to the new ones unless the grant replaces them.
 */
final class EarlierBindings {
    private final Session session;
    private final List<Binding> newBindings;

    /** The unexpired bindings that the grant does not repeat exactly. */
    private final List<Binding> bindings;

    private EarlierBindings(Session session, List<Binding> newBindings, List<Binding> existing) {
        this.session = session;
        this.newBindings = newBindings;
        this.bindings = existing.stream()
                .filter(binding -> !binding.getBlocked())
                .filter(binding ->
                        !RecordSummaries.of(binding, session.clock().nowMs()).getOutOfService())
                .filter(binding -> !newBindings.contains(
                        binding.toBuilder().clearId().clearMeta().build()))
                .toList();
    }

    /** @param areRequired false if the grant may proceed although the caller may not list bindings */
    static EarlierBindings find(
            Session session,
            String principal,
            boolean isGroup,
            List<Binding> newBindings,
            boolean areRequired,
            Streams streams) {
        try {
            return new EarlierBindings(
                    session,
                    newBindings,
                    isGroup
                            ? session.client()
                                    .access()
                                    .bindings(ListBindingsRequest.newBuilder()
                                            .setGroup(principal)
                                            .build())
                                    .toList()
                            : PrincipalAccess.listBindings(session.client(), principal));
        } catch (RegistryException e) {
            if (areRequired || e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            streams.note(principal + " keeps any earlier bindings, which you may not list");
            return new EarlierBindings(session, newBindings, List.of());
        }
    }

    /** Omits the bindings that the grant has replaced, because they had the same id. */
    EarlierBindings without(List<Binding> granted) {
        List<String> ids = granted.stream().map(Binding::getId).toList();
        return new EarlierBindings(
                session,
                newBindings,
                bindings.stream()
                        .filter(binding -> !ids.contains(binding.getId()))
                        .toList());
    }

    /** Returns the bindings that differ from a new one only in their expiry. */
    EarlierBindings repeated() {
        return new EarlierBindings(
                session, newBindings, bindings.stream().filter(this::isRepeated).toList());
    }

    private boolean isRepeated(Binding binding) {
        return newBindings.stream().map(EarlierBindings::rights).anyMatch(rights(binding)::equals);
    }

    List<Binding> all() {
        return bindings;
    }

    void revoke(MutationOptions options) {
        for (Binding binding : bindings) {
            session.call(
                    AccessServiceGrpc.getRevokeAccessMethod(),
                    RevokeAccessRequest.newBuilder().setId(binding.getId()).build(),
                    options);
        }
    }

    /** Throws if a binding grants other rights than the new ones. Those of a repeated grant only expire sooner. */
    void requireNoOtherRights(String principal) {

        List<String> others = bindings.stream()
                .filter(binding -> !isRepeated(binding))
                .map(binding -> binding.getId() + " (" + binding.getRole() + ")")
                .toList();
        if (!others.isEmpty()) {
            throw RegistryException.precondition(
                    "nothing was granted, because " + principal + " would also keep its earlier bindings: "
                            + String.join(", ", others),
                    "Add --replace to revoke them, or --add to keep them.");
        }
    }

    private static Binding rights(Binding binding) {
        return binding.toBuilder().clearId().clearMeta().clearExpiresAt().build();
    }
}
