package io.omnirelay.cli.adapters;

import com.google.protobuf.Message;
import io.meshkit.domain.access.BindingKind;
import io.meshkit.domain.access.RoleKind;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GetBindingRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.Region;
import io.meshkit.v1.RevokeAccessRequest;
import java.util.List;

/**
 * Imports and exports bindings, which grant access roles to principals, for {@code mesh import} and {@code mesh
 * export}. An export omits the bindings that the registry created itself.
 */
final class BindingAdapter extends RecordAdapter {
    BindingAdapter() {
        super(
                BindingKind.BINDING,
                "bindings",
                "binding",
                GrantAccessRequest.getDefaultInstance(),
                GetBindingRequest.getDefaultInstance(),
                ListBindingsRequest.getDefaultInstance(),
                RevokeAccessRequest.getDefaultInstance());
    }

    @Override
    public List<Reference> references(Message record) {
        return Reference.forNames(RoleKind.ROLE, List.of(((Binding) record).getRole()));
    }

    @Override
    public Message createRequest(Message record) {
        // Force imports even a binding that has expired or names a deleted cluster. A new binding removes no access,
        // unless it is a block, for which force would also skip the lockout check.
        return grantRequest(record).setForce(!((Binding) record).getBlocked()).build();
    }

    @Override
    public Message updateRequest(Message desired, Message existing) {
        return grantRequest(desired).build();
    }

    private static GrantAccessRequest.Builder grantRequest(Message binding) {
        return GrantAccessRequest.newBuilder().setBinding((Binding) binding);
    }

    @Override
    public boolean isExported(Message record, List<Region> regions) {
        return !isBootstrapBinding((Binding) record) && !isReplicationBinding(((Binding) record).getId(), regions);
    }

    /**
     * Returns true for a binding that the registry created at its first start, for the principals in its access file.
     */
    private static boolean isBootstrapBinding(Binding binding) {
        // Principals that begin with "meshkit:" are the registry's own, and version 1 means never modified.
        return binding.getMeta().getVersion() == 1
                && binding.getMeta().getUpdatedBy().startsWith("meshkit:");
    }

    /**
     * Returns true for a binding that cross-region replication created: one that authorizes another region, or a
     * bootstrap binding that it renamed to {@code local.b-HEX}.
     */
    private static boolean isReplicationBinding(String id, List<Region> regions) {
        return id.matches("local\\.b-[0-9a-f]{16}")
                || regions.stream().anyMatch(region -> id.equals(ReplicatedScope.REGION_BINDING + region.getName()));
    }
}
