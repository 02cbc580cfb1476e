package io.omnirelay.cli.mesh.services;

import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.v1.Service;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.tables.ServiceTexts;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh services restrict}. A service is a name that resolves to peers (service instances); the
 * command limits them by role, cluster or labels, and leaves the service's other fields unchanged.
 */
public final class ServiceRestriction {
    @Option(names = "--role", paramLabel = "ROLE", description = "Accept only peers of this role. Repeatable.")
    @Nullable
    List<String> roles;

    @Option(names = "--any-role", description = "Confirm that peers of every role may join.")
    boolean anyRole;

    @Option(names = "--cluster", paramLabel = "ID", description = ServiceTexts.CLUSTER_HELP)
    @Nullable
    List<String> clusters;

    @Option(names = "--selector", paramLabel = "SELECTOR", description = "Also require these labels.")
    @Nullable
    String selector;

    void requireAnyOption() {
        if (roles == null && !anyRole && selector == null && clusters == null) {
            throw RegistryException.invalid(
                    "the command does not specify which peers belong to the service",
                    "Specify --role, --selector, --cluster or --any-role.");
        }
    }

    Service applyTo(Service currentService) {
        Service.Builder service = currentService.toBuilder();
        // Keep the current roles unless an option replaces them. A service without a role or selector implicitly
        // selects the role that equals its name; that role is set explicitly here, or adding a selector would drop it.
        selectRoles(
                service,
                roles == null && !anyRole ? ServiceRules.roles(currentService) : Texts.orEmpty(roles),
                anyRole || (roles == null && currentService.getAnyRole()));
        if (selector != null) {
            String oldSelector = currentService.getLabelSelector();
            service.setLabelSelector(oldSelector.isBlank() ? selector : oldSelector + "," + selector);
        }
        if (clusters != null) {
            service.clearClusters().addAllClusters(clusters);
        }
        return service.build();
    }

    /**
     * Sets the roles. A single role uses the field {@code role}, which servers that are not yet upgraded also support.
     */
    static void selectRoles(Service.Builder service, List<String> roles, boolean anyRole) {
        service.clearRole().clearRoles().setAnyRole(anyRole);
        if (roles.size() == 1) {
            service.setRole(roles.getFirst());
        } else {
            service.addAllRoles(roles);
        }
    }
}
