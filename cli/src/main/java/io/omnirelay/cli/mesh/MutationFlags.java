package io.omnirelay.cli.mesh;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.output.Confirmation;
import io.omnirelay.cli.output.Streams;
import picocli.CommandLine.Option;

/** Options of every command that changes something. */
@IgnoredOptions("--consistency")
public final class MutationFlags {

    @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the audit history.")
    public String reason = "";

    @Option(names = "--ticket", paramLabel = "TICKET", description = "The change ticket, for the audit history.")
    String ticket = "";

    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            description = "Only if the record still has this etag (\"42\"); * for must exist.")
    public String ifMatch = "";

    @Option(
            names = "--request-id",
            paramLabel = "ID",
            description = "Repeating a command with the same id changes nothing twice. Default: a new one.")
    public String requestId = "";

    @Option(
            names = "--request-approval",
            description = "Ask for the approval that a policy wants, instead of changing anything.")
    public boolean requestApproval;

    @Option(
            names = "--approval",
            paramLabel = "ID",
            description = "Under this approval, once it is given; everything else as it was when it was asked for.")
    public String approval = "";

    @Option(names = "--dry-run", description = "Decide and show, but change nothing.")
    public boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask before a destructive change.")
    boolean yes;

    public MutationOptions options() {
        return MutationOptions.newBuilder()
                .setReason(reason)
                .setChangeTicket(ticket)
                .setIfMatch(etag(ifMatch))
                .setRequestId(requestId)
                .setDryRun(dryRun)
                .setRequestApproval(requestApproval)
                .setApprovalId(approval)
                .build();
    }

    /** Whether the options exclude any change. */
    public boolean changesNothing() {
        return dryRun || requestApproval;
    }

    /** An etag is a number in quotes, which shells tend to remove. */
    private static String etag(String given) {
        return given.matches("\\d+") ? '"' + given + '"' : given;
    }

    /**
     * Makes a person type the record's name before a harmful change.
     *
     * @param verb for the question, for example drain
     * @throws RegistryException INVALID_REQUEST if nobody can be asked, or the answer differs
     */
    public void confirm(String verb, String name, Streams streams) {
        if (!yes && !changesNothing()) {
            Confirmation.require(verb, name, streams);
        }
    }
}
