package io.meshkit.domain.access;

import io.meshkit.api.ServiceRules;
import io.meshkit.domain.services.ServiceKind;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Service;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a limit to peer roles from being an illusion. A team can set any label on its own peers, so it could still join a
 * service that selects peers by labels alone. Once such a limit exists, PutService refuses new services of that kind.
 */
final class OpenServices {
    private OpenServices() {}

    /** Returns an error if this is the first binding with such a limit, and a service would defeat it. */
    static @Nullable ErrorDetail checkGrant(StoreView view, Binding binding) {
        if (!ServiceRules.limitsPeerRoles(binding) || ServiceKind.isAnyBindingLimitedToRoles(view)) {
            return null;
        }
        List<String> names = ServiceKind.SERVICE.all(view).stream()
                .filter(ServiceRules::isOpen)
                .map(Service::getName)
                .toList();
        return names.isEmpty()
                ? null
                : Errors.precondition(
                        "a credential that is limited to a role could still receive the traffic of these services,"
                                + " because they select peers by labels alone: " + Errors.listSome(names),
                        "Restrict each service to its intended roles, or confirm it with --any-role: omnirelay mesh"
                                + " services restrict NAME --role ROLE");
    }
}
