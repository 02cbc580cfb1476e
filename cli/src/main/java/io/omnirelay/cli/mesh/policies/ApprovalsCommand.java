package io.omnirelay.cli.mesh.policies;

import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import picocli.CommandLine.Command;

/**
 * {@code omnirelay mesh approvals}: lists, approves and rejects approval requests. A policy can require a second
 * person's approval for a change; the requester then asks with {@code --request-approval}, and repeats the change once
 * it is approved.
 */
@Manages(RecordGroup.APPROVALS)
@Command(
        name = "approvals",
        description = "Manages approvals: changes that wait for another person to approve them.",
        addMethodSubcommands = false)
public final class ApprovalsCommand {}
