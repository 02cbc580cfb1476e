package io.omnirelay.cli.mesh;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordMeta;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.output.Confirmation;
import io.omnirelay.cli.output.Streams;
import picocli.CommandLine.Option;

/**
 * The options of every command that changes records: audit reason and ticket, precondition, idempotency key, approval,
 * dry run and confirmation.
 */
@IgnoredOptions("--consistency")
public final class MutationFlags {

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Reason for the change, recorded in the audit history.")
    public String reason = "";

    @Option(names = "--ticket", paramLabel = "TICKET", description = "Change ticket, recorded in the audit history.")
    String ticket = "";

    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            description = "Apply only if the record still has this etag (\"42\"); * requires only that it exists.")
    public String ifMatch = "";

    @Option(
            names = "--request-id",
            paramLabel = "ID",
            description = "Idempotency key: repeating a command with the same id applies the change only once."
                    + " Default: a new id.")
    public String requestId = "";

    @Option(
            names = "--request-approval",
            description = "Request the approval that a policy requires, instead of making the change.")
    public boolean requestApproval;

    @Option(
            names = "--approval",
            paramLabel = "ID",
            description = "Apply the change with this granted approval. The rest of the command must match the"
                    + " approval request.")
    public String approval = "";

    @Option(names = "--dry-run", description = "Show what would happen, without changing anything.")
    public boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt for destructive changes.")
    boolean skipConfirmation;

    /** Set by a command whose write must fail if the record exists. */
    public boolean createsOnly;

    public MutationOptions options() {
        return MutationOptions.newBuilder()
                .setIfNoneMatch(createsOnly ? "*" : "")
                .setReason(reason)
                .setChangeTicket(ticket)
                .setIfMatch(quoteEtag(ifMatch))
                .setRequestId(requestId)
                .setDryRun(dryRun)
                .setRequestApproval(requestApproval)
                .setApprovalId(approval)
                .build();
    }

    /** Returns options that make a read-modify-write fail if the record has changed since it was read. */
    public MutationOptions optionsIfUnchanged(RecordMeta read) {
        return ifMatch.isEmpty() && read.getModRevision() > 0
                ? options().toBuilder().setIfMatch(Etags.etagOf(read)).build()
                : options();
    }

    /** Makes the later write fail if the record has changed since it was read, unless the user has given an etag. */
    public void requireUnchanged(RecordMeta read) {
        if (ifMatch.isEmpty()) {
            ifMatch = Etags.etagOf(read);
        }
    }

    /** Returns true for a dry run or an approval request, neither of which applies the change. */
    public boolean changesNothing() {
        return dryRun || requestApproval;
    }

    /** Restores the quotes around a numeric etag, which the shell usually strips. */
    private static String quoteEtag(String value) {
        return value.matches("\\d+") ? '"' + value + '"' : value;
    }

    /**
     * Asks the user to type the record's name before a destructive change.
     *
     * @param verb the action to name in the prompt, for example drain
     * @throws RegistryException INVALID_REQUEST if there is no terminal to ask on, or the input differs
     */
    public void confirm(String verb, String name, Streams streams) {
        if (!skipConfirmation && !changesNothing()) {
            Confirmation.require(verb, name, streams);
        }
    }
}
