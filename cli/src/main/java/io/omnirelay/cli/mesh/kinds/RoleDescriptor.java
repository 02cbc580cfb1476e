package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Role;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import java.util.List;
import java.util.stream.Collectors;

/** Custom roles: named sets of permissions. */
final class RoleDescriptor extends RecordDescriptor<Role> {

    RoleDescriptor() {
        key("name", "NAME", "The role's name; a new name must not match mesh.*.");

        verb("list", AccessServiceGrpc::getListRolesMethod, "Lists roles in order of name, without the built-in ones.");
        verb("get", AccessServiceGrpc::getGetRoleMethod, "Shows one role.");
        verb("put", AccessServiceGrpc::getPutRoleMethod).with(new FieldOption("--force", "force", FORCE_HELP));
        confirmed("delete", "delete", AccessServiceGrpc::getDeleteRoleMethod, "Deletes a role.")
                .with(new FieldOption("--force", "force", FORCE_HELP));

        search("name");

        field(
                        "--permission SCOPE[:VERB,...]",
                        "permissions",
                        "Permission to include, for example mesh.read or mesh.operate:CordonPeer,UncordonPeer."
                                + " Repeatable; the role allows whatever any of them allows.")
                .repeatable()
                .setBy(RoleDescriptor::setPermissions);
        field("--description TEXT", "description");
        labels("Repeatable.");

        columns.text("NAME", Role::getName)
                .text(
                        "PERMISSIONS",
                        role -> role.getPermissionsList().stream()
                                .map(AccessTexts::format)
                                .collect(Collectors.joining(" ")))
                .number("REVISION", role -> role.getMeta().getModRevision())
                .prose("DESCRIPTION", Role::getDescription);
    }

    private static void setPermissions(Role.Builder role, List<String> texts) {
        role.clearPermissions();
        texts.forEach(text -> role.addPermissions(AccessTexts.parsePermission(text)));
    }
}
