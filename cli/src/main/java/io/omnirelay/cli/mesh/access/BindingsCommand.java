package io.omnirelay.cli.mesh.access;

import io.meshkit.v1.Binding;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.doctor.IsolationChecks;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordName;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code omnirelay mesh access bindings}: lists, shows, creates and revokes role bindings. As in Kubernetes RBAC, a
 * binding grants a role to a principal (an authenticated identity) or a group.
 */
@Manages(RecordGroup.BINDINGS)
@Command(
        name = "bindings",
        description = "Manages bindings, which grant roles to principals and groups.",
        addMethodSubcommands = false)
public final class BindingsCommand {

    /** The options that depend on each other or on the registry's clock. */
    static final class Limits {
        @Mixin
        BindingScope scope = new BindingScope();

        @Option(
                names = "--expires-at",
                paramLabel = "TIME",
                description = "Expiry: a duration from now (12h) or a time (2027-01-31T12:00:00Z). Default: valid until"
                        + " revoked.")
        @Nullable
        String expiresAt;
    }

    @Command(
            name = "create",
            description =
                    "Grants a role to a principal or group. With the id of an existing binding, it refuses to drop a"
                            + " restriction or an expiry, unless --replace is set.")
    int grant(@Mixin Limits limits, @Mixin RecordWrite write, @Mixin MutationFlags flags) {
        return write(Binding.newBuilder(), limits, write, flags);
    }

    @Command(
            description =
                    "Changes the specified fields of a binding, and keeps the others. A list is replaced, and labels"
                            + " are merged.")
    int update(@Mixin RecordName name, @Mixin Limits limits, @Mixin RecordWrite write, @Mixin MutationFlags flags) {
        if (write.fields.isGiven("--id")) {
            throw OptionValues.conflict("ID", "--id");
        }
        return write(name.setIn(Binding.newBuilder()), limits, write, flags);
    }

    private static int write(Binding.Builder named, Limits limits, RecordWrite write, MutationFlags flags) {
        if (write.fields.isGiven("--principal") && write.fields.isGiven("--group")) {
            throw OptionValues.conflict("--principal", "--group");
        }
        if (limits.scope.hasAllConfigs()) {
            throw BindingScope.configPatternWithoutPrefix();
        }
        try (Session session = write.mesh().session()) {
            Binding binding = complete(write.prepare(
                    session,
                    named,
                    record -> {
                        limits.scope.applyTo(record);
                        if (limits.scope.locks != null && !write.fields.isGiven("--role")) {
                            record.setRole(TeamBindings.LOCK_ROLE);
                        }
                        if (limits.expiresAt != null) {
                            record.setExpiresAt(session.clock().parseFutureTime("--expires-at", limits.expiresAt));
                        }
                    },
                    flags));
            write.send(session, binding);
            IsolationChecks.noteOpenServices(
                    session, List.of(binding), write.mesh().streams()::note);
        }
        return 0;
    }

    private static Binding complete(Binding.Builder binding) {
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
}
