package io.omnirelay.cli.mesh.services;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ServiceFindingKind;
import java.util.function.Consumer;

/**
 * Warns the user who registers a peer (a service instance) if its role, which is also its service name, is invalid or
 * already taken in service discovery, for example in DNS.
 */
public final class RoleNotes {
    private RoleNotes() {}

    /** Passes any warnings about the role to {@code notes}. Call it after the peer is registered. */
    public static void print(MeshKitClient client, String role, Consumer<String> notes) {
        ServiceRules.nameWarning(role).ifPresent(notes);
        // Ask the registry for name conflicts only if converting the role to a DNS name changes it. Other conflicts are
        // not worth an extra RPC here; "mesh services status" reports them.
        if (!ServiceRules.fitsDns(role) || role.equals(ServiceRules.dnsName(role))) {
            return;
        }
        try {
            client
                    .services()
                    .resolve(ResolveServiceRequest.newBuilder().setName(role).build())
                    .getFindingsList()
                    .stream()
                    .filter(finding -> finding.getKind() == ServiceFindingKind.SERVICE_FINDING_KIND_NAME_TAKEN)
                    .forEach(finding -> notes.accept("role " + role + ": " + finding.getMessage()));
        } catch (RegistryException e) {
            // NOT_FOUND is expected after a dry run, which registers nothing.
            if (e.code() != ErrorCode.NOT_FOUND) {
                notes.accept("could not check for DNS name conflicts of the role " + role + ": " + e.getMessage());
            }
        }
    }
}
