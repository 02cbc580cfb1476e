package io.omnirelay.cli.mesh.access;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.Binding;
import io.omnirelay.cli.common.RegistryClock;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh access bindings create}. They describe a binding, which grants a role to a principal or
 * group.
 */
final class BindingFields {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the fields from a YAML or JSON file; - for standard input.")
    @Nullable
    String file;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "Binding id; an existing binding with this id is replaced. Default: derived from the"
                    + " binding's fields.")
    @Nullable
    String id;

    @Option(
            names = "--principal",
            paramLabel = "PRINCIPAL",
            description = "Principal that gets the role, as named in the audit history; for a client certificate,"
                    + " its SPIFFE id.")
    @Nullable
    String principal;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description =
                    "Group that gets the role instead of a principal: a token group, or a SPIFFE id pattern such as"
                            + " spiffe://mesh/workload/*.")
    @Nullable
    String group;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "Role to grant: mesh.observe, mesh.read, mesh.operate, mesh.admin, or a custom role."
                    + " With --lock, it is always mesh.lock.")
    @Nullable
    String role;

    @Mixin
    BindingScope scope = new BindingScope();

    @Option(
            names = "--peer-role",
            paramLabel = "ROLE",
            split = ",",
            description = "Limit to peers with this role, and the service of the same name. Repeatable.")
    @Nullable
    List<String> peerRoles;

    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description = "Limit to records whose labels match, both before and after the change.")
    @Nullable
    String selector;

    @Option(
            names = "--rpc",
            paramLabel = "RPC",
            split = ",",
            description = "Limit to this RPC of the role, for example CordonPeer. Repeatable.")
    @Nullable
    List<String> rpcs;

    @Option(
            names = "--expires-at",
            paramLabel = "TIME",
            description =
                    "Expiry: a duration from now (12h) or a time (2027-01-31T12:00:00Z). Default: valid until revoked.")
    @Nullable
    String expiresAt;

    @Option(
            names = "--label",
            paramLabel = "KEY=VALUE",
            description = "Label to set on the binding itself. Repeatable.")
    @Nullable
    Map<String, String> labels;

    /**
     * Builds the binding from {@code --file}, if given, with the other options applied on top.
     *
     * @param clock the registry's clock, for resolving a relative expiry
     */
    void applyTo(Binding.Builder binding, RegistryClock clock) {
        if (principal != null && group != null) {
            throw OptionValues.conflict("--principal", "--group");
        }
        if (scope.hasAllConfigs()) {
            throw configPatternWithoutPrefix();
        }
        if (id != null) {
            binding.setId(id);
        }
        if (principal != null) {
            binding.setPrincipal(principal);
        }
        if (group != null) {
            binding.setGroup(group);
        }
        if (role != null || scope.locks != null) {
            binding.setRole(role == null ? TeamBindings.LOCK_ROLE : role);
        }
        Texts.replace(binding, "namespaces", scope.namespaces);
        Texts.replace(binding, "clusters", scope.clusters);
        Texts.replace(binding, "configs", scope.configs);
        Texts.replace(binding, "locks", scope.locks);
        Texts.replace(binding, "peer_roles", peerRoles);
        if (selector != null) {
            binding.setLabelSelector(selector);
        }
        Texts.replace(binding, "verbs", rpcs);
        if (expiresAt != null) {
            binding.setExpiresAt(clock.parseFutureTime("--expires-at", expiresAt));
        }
        if (labels != null) {
            binding.getMetaBuilder().putAllLabels(labels);
        }
    }

    /** Checks that the binding is complete. */
    static Binding complete(Binding.Builder binding) {
        if (binding.getSubjectCase() == Binding.SubjectCase.SUBJECT_NOT_SET) {
            throw OptionValues.missing("--principal", "--principal or --group");
        }
        if (binding.getRole().isEmpty() && binding.getLocksCount() > 0) {
            binding.setRole(TeamBindings.LOCK_ROLE);
        }
        if (binding.getRole().isEmpty()) {
            throw OptionValues.missing("--role", "the role to grant, for example mesh.read");
        }
        return binding.build();
    }

    static RegistryException configPatternWithoutPrefix() {
        return RegistryException.invalid(
                "--config needs the start of a name before the *, such as 'shop*'",
                "For all documents, use: omnirelay mesh access grant NAME --as reader --context-out DIR --config '*'");
    }
}
