package io.omnirelay.cli.mesh.tables;

import io.meshkit.options.Scope;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.HeldRight;
import io.meshkit.v1.Permission;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Details;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/**
 * Table layouts and text formats for access control: roles, bindings (grants of a role), tokens and the output of
 * {@code whoami}. Also parses permissions from options. A scope is an access level such as {@code mesh.read}, and a
 * "verb" is an RPC name.
 */
public final class AccessTexts {
    private static final String SCOPE_PREFIX = "mesh.";

    /** The caller's effective permissions, each with the binding that grants it. */
    private static final TextTable<HeldRight> RIGHTS = TextTable.<HeldRight>builder()
            .text("MAY", right -> format(right.getScope(), right.getVerbsList()))
            .text("ONLY", AccessTexts::describeRestrictions)
            .text("UNTIL", right -> Names.format(right.getExpiresAt()))
            .text("BINDING", HeldRight::getBinding)
            .build();

    private AccessTexts() {}

    /** Prints the caller's identity, followed by a table of its permissions. */
    public static void printWhoAmI(WhoAmIResponse identity, Streams streams) {
        Details.print(
                identity.toBuilder()
                        .clearRights()
                        .clearTime()
                        .clearFeatureLevel()
                        .clearGroupsProblem()
                        .build(),
                streams);
        if (identity.getRightsCount() > 0) {
            streams.out().println();
            TextTable<HeldRight>.Printer printer = RIGHTS.printer(streams);
            identity.getRightsList().forEach(printer::add);
            printer.finish();
        }
        noteGroupsProblem(identity, streams);
    }

    public static void noteGroupsProblem(WhoAmIResponse identity, Streams streams) {
        switch (identity.getGroupsProblem()) {
            case GROUPS_PROBLEM_OMITTED ->
                streams.note(
                        "the provider has omitted your groups from the token, probably because you have too many."
                                + " An administrator can have it send only those that are assigned to the registry, or bind your principal");
            case GROUPS_PROBLEM_NOT_TEXT ->
                streams.note("the groups in your token are objects, which the registry ignores."
                        + " An administrator can select one of their fields with groups-claim, such as groups.name");
            case GROUPS_PROBLEM_UNSPECIFIED, UNRECOGNIZED -> {}
        }
    }

    /** Returns the binding's role, or says that it blocks its principal. */
    public static String role(Binding binding) {
        return binding.getBlocked() ? "(blocked)" : binding.getRole();
    }

    /** Returns a sentence that says whether the token is renewable. */
    public static String describeRenewal(AccessToken token) {
        return token.hasRenewalPeriod()
                ? "The token is renewable for " + Names.format(token.getRenewalPeriod())
                        + " at a time. The Java SDK and"
                        + " running mesh commands renew it; other clients need: omnirelay mesh access tokens renew"
                : "The token is not renewable, so the access ends at that time.";
    }

    /** Returns a scope's name, such as {@code mesh.operate}, or "" if it is unspecified. */
    public static String format(Scope scope) {
        return scope.getNumber() == 0 ? "" : SCOPE_PREFIX + Names.format(scope);
    }

    /** Parses a scope's name, with or without the prefix {@code mesh.}, into its enum number. */
    public static int parseScope(String text) {
        String name = text.startsWith(SCOPE_PREFIX) ? text.substring(SCOPE_PREFIX.length()) : text;
        return Names.parse(Scope.getDescriptor(), name).getNumber();
    }

    /** Parses {@code SCOPE[:RPC,...]}, such as {@code mesh.operate:CordonPeer}. A bare scope allows all of its RPCs. */
    public static Permission parsePermission(String text) {
        String[] parts = text.split(":", 2);
        Permission.Builder permission = Permission.newBuilder().setScopeValue(parseScope(parts[0]));
        if (parts.length == 2) {
            List<String> verbs = Arrays.stream(parts[1].split(",", -1))
                    .filter(verb -> !verb.isEmpty())
                    .toList();
            if (verbs.isEmpty()) {
                // An empty RPC list would allow every RPC of the scope, which a trailing colon surely does not intend.
                throw OptionValues.invalid(
                        "--permission",
                        text,
                        "RPC names after the colon, or only the scope, for example mesh.operate:DrainPeer or"
                                + " mesh.read");
            }
            permission.addAllVerbs(verbs);
        }
        return permission.build();
    }

    public static String format(Permission permission) {
        return format(permission.getScope(), permission.getVerbsList());
    }

    private static String format(Scope scope, List<String> verbs) {
        return verbs.isEmpty() ? format(scope) : format(scope) + ":" + String.join(",", verbs);
    }

    public static String subject(Binding binding) {
        return switch (binding.getSubjectCase()) {
            case PRINCIPAL -> binding.getPrincipal();
            case GROUP -> "group " + binding.getGroup();
            case SUBJECT_NOT_SET -> "";
        };
    }

    public static String describeRestrictions(Binding binding) {
        return describeRestrictions(
                binding.getNamespacesList(),
                binding.getClustersList(),
                binding.getConfigsList(),
                binding.getPeerRolesList(),
                binding.getLocksList(),
                binding.getLabelSelector(),
                binding.getVerbsList());
    }

    private static String describeRestrictions(HeldRight right) {
        return describeRestrictions(
                right.getNamespacesList(),
                right.getClustersList(),
                right.getConfigsList(),
                right.getPeerRolesList(),
                right.getLocksList(),
                right.getLabelSelector(),
                List.of());
    }

    private static String describeRestrictions(
            List<String> namespaces,
            List<String> clusters,
            List<String> configs,
            List<String> peerRoles,
            List<String> locks,
            String labels,
            List<String> verbs) {
        StringJoiner restrictions = new StringJoiner("; ");
        addRestriction(restrictions, "namespace ", namespaces);
        addRestriction(restrictions, "cluster ", clusters);
        addRestriction(restrictions, "config ", configs);
        addRestriction(restrictions, "peer role ", peerRoles);
        addRestriction(restrictions, "lock ", locks);
        if (!labels.isEmpty()) {
            restrictions.add("labels " + labels);
        }
        addRestriction(restrictions, "verb ", verbs);
        return restrictions.toString();
    }

    private static void addRestriction(StringJoiner restrictions, String label, List<String> names) {
        if (!names.isEmpty()) {
            restrictions.add(label + String.join(",", names));
        }
    }
}
