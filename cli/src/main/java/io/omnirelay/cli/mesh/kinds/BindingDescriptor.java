package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import io.omnirelay.cli.output.Names;

/** Bindings, which grant a role to a principal or a group. */
final class BindingDescriptor extends RecordDescriptor<Binding> {

    BindingDescriptor() {
        key("id", "ID", "The binding's id.");

        verb("list", AccessServiceGrpc::getListBindingsMethod, "Lists bindings in order of id.");
        verb("get", AccessServiceGrpc::getGetBindingMethod, "Shows one binding.");
        verb("put", AccessServiceGrpc::getGrantAccessMethod)
                .with(new FieldOption("--force", "force", FORCE_HELP))
                .with(new FieldOption(
                        "--allow-unknown-subject",
                        "allow_unknown_subject",
                        "Proceed even if the principal or group seems to match no user."));
        confirmed(
                        "delete",
                        "revoke",
                        AccessServiceGrpc::getRevokeAccessMethod,
                        "Revokes a binding. Changes that are applied afterwards are authorized without it.")
                .with(new FieldOption("--force", "force", FORCE_HELP));

        filter("--principal PRINCIPAL", "principal", "Filter by principal (exact match).");
        filter("--group GROUP", "group", "Filter by group (exact match).");
        filter("--role ROLE", "role", "Filter by role (exact match).");
        search("id");

        field(
                "--id ID",
                "id",
                "Binding id; an existing binding with this id is replaced. Default: derived from the binding's"
                        + " fields.");
        field(
                "--principal PRINCIPAL",
                "principal",
                "Principal that gets the role, as named in the audit history; for a client certificate, its"
                        + " SPIFFE id.");
        field(
                "--group GROUP",
                "group",
                "Group that gets the role instead of a principal: a token group, or a SPIFFE id pattern such as"
                        + " spiffe://mesh/workload/*.");
        field(
                "--role ROLE",
                "role",
                "Role to grant: mesh.observe, mesh.read, mesh.operate, mesh.admin, or a custom role. With --lock, it is"
                        + " always mesh.lock.");
        field(
                        "--peer-role ROLE",
                        "peer_roles",
                        "Limit to peers with this role, and the service of the same name. Repeatable.")
                .commaSeparated();
        field(
                "-l --selector SELECTOR",
                "label_selector",
                "Limit to records whose labels match, both before and after the change.");
        field("--rpc RPC", "verbs", "Limit to this RPC of the role, for example CordonPeer. Repeatable.")
                .commaSeparated();
        labels("Label to set on the binding itself. Repeatable.");

        columns.text("ID", Binding::getId)
                .important("SUBJECT", AccessTexts::subject)
                .text("ROLE", AccessTexts::role)
                .prose("ONLY", AccessTexts::describeRestrictions)
                .important("EXPIRES", binding -> Names.format(binding.getExpiresAt()))
                .number("REVISION", binding -> binding.getMeta().getModRevision());
    }
}
