package io.omnirelay.cli.mesh.certificates;

import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import picocli.CommandLine.Command;

/**
 * {@code omnirelay mesh bootstrap policies}: manages issuing policies. They restrict the identities, lifetimes and
 * number of uses of join tokens, the secrets that new workloads exchange for certificates.
 */
@Manages(RecordGroup.ISSUING_POLICIES)
@Command(
        name = "policies",
        description = {
            "Manages issuing policies, which restrict join tokens and certificates. Without a policy, only the built-in"
                    + " limits apply.",
            "Otherwise a request must be covered by a policy, and the most permissive covering policy sets its limits."
        },
        addMethodSubcommands = false)
public final class IssuingPoliciesCommand {}
