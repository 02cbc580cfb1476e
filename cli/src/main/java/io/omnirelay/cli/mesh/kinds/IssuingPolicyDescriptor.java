package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.IssuingPolicy;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Names;
import java.util.List;

/** Issuing policies, which restrict join tokens and certificates. */
final class IssuingPolicyDescriptor extends RecordDescriptor<IssuingPolicy> {

    IssuingPolicyDescriptor() {
        key("name", "NAME", "The policy's name.");

        verb("list", BootstrapServiceGrpc::getListIssuingPoliciesMethod, "Lists issuing policies in order of name.");
        verb("get", BootstrapServiceGrpc::getGetIssuingPolicyMethod, "Shows one issuing policy.");
        verb(
                "put",
                BootstrapServiceGrpc::getPutIssuingPolicyMethod,
                "Creates or replaces an issuing policy. Once a policy exists, requests that no policy covers are"
                        + " refused.");
        confirmed(
                "delete",
                "delete",
                BootstrapServiceGrpc::getDeleteIssuingPolicyMethod,
                "Deletes an issuing policy. When none is left, only the built-in limits apply.");

        field(
                        "--spiffe-id ID",
                        "spiffe_ids",
                        "Allowed SPIFFE id, in full or as a path; a trailing /* matches any one segment, /** everything"
                                + " below. Repeatable.")
                .commaSeparated();
        field("--role ROLE", "roles", "Repeatable.").commaSeparated();
        field("--cluster ID", "cluster_ids", "Repeatable.").commaSeparated();
        field("--environment NAME", "environments", "Repeatable.").commaSeparated();
        field("--ttl-max TIME", "token_ttl_max", "Maximum lifetime of a join token, 1s to 30d.");
        field(
                "--certificate-lifetime-max TIME",
                "certificate_lifetime_max",
                "Maximum lifetime of a certificate, 1m to 90d.");
        field("--uses-max N", "token_uses_max", "Maximum number of uses of a join token, 1 to 10000.")
                .as(Integer.class)
                .setBy(IssuingPolicyDescriptor::setUsesMax);
        field("--description TEXT", "description");

        columns.text("NAME", IssuingPolicy::getName)
                .text("SPIFFE-IDS", policy -> joinOrAny(policy.getSpiffeIdsList()))
                .text("ROLES", policy -> joinOrAny(policy.getRolesList()))
                .text("CLUSTERS", policy -> joinOrAny(policy.getClusterIdsList()))
                .text("ENVIRONMENTS", policy -> joinOrAny(policy.getEnvironmentsList()))
                .text("TTL", policy -> policy.hasTokenTtlMax() ? Names.format(policy.getTokenTtlMax()) : "")
                .text(
                        "CERTIFICATE",
                        policy -> policy.hasCertificateLifetimeMax()
                                ? Names.format(policy.getCertificateLifetimeMax())
                                : "")
                .text("USES", policy -> policy.getTokenUsesMax() == 0 ? "" : Integer.toString(policy.getTokenUsesMax()))
                .number("REVISION", policy -> policy.getMeta().getModRevision())
                .prose("DESCRIPTION", IssuingPolicy::getDescription);
    }

    @Override
    public boolean readsFile() {
        return false;
    }

    private static void setUsesMax(IssuingPolicy.Builder policy, Integer uses) {
        if (uses < 1) {
            throw OptionValues.invalid("--uses-max", uses.toString(), "a number from 1 to 10000");
        }
        policy.setTokenUsesMax(uses);
    }

    private static String joinOrAny(List<String> allowedValues) {
        return allowedValues.isEmpty() ? "any" : String.join(",", allowedValues);
    }
}
