package io.omnirelay.cli.mesh;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import java.util.function.Function;

/** What the commands that change many records share: they say how many first, and say so if they found none. */
public final class BulkChange {
    /** Ends the help of a command that calls {@link #noteIfNone} instead of failing. */
    public static final String IDEMPOTENT_HELP =
            "The command is idempotent: if it finds nothing to change, it says so and exits with 0.";

    private BulkChange() {}

    /** Returns a text such as "1 peer" or "3 peers". */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /**
     * Prints what the command is about to change. Call it before the confirmation, and also in a dry run.
     *
     * @param records begins with a {@link #count}
     */
    public static void announce(String records, Streams streams) {
        streams.err().println("This affects " + Visible.escapeLine(records));
        streams.err().flush();
    }

    /**
     * Counts the records in the selected region, and announces them. The change does not depend on the count, so that a
     * caller who may not list the records can still revoke them.
     */
    public static void countAndAnnounce(MeshCommand mesh, Function<Session, String> records) {
        try (Session session = mesh.sessionOfOneRegion()) {
            announce(records.apply(session), mesh.streams());
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.FORBIDDEN && !e.code().retryable()) {
                throw e;
            }
            mesh.streams()
                    .note("cannot count the affected records: " + e.detail().getMessage());
        }
    }

    /** Notes that an idempotent command had nothing to change, which may be due to a mistyped name. */
    public static void noteIfNone(long changed, String records, Streams streams) {
        if (changed == 0) {
            streams.note("found no " + records);
        }
    }

    /** Refuses the options that apply to a single change, because the given option sends several. */
    public static void refuseSingleChangeOptions(String option, MutationFlags flags) {
        if (!flags.ifMatch.isEmpty()
                || !flags.requestId.isEmpty()
                || flags.requestApproval
                || !flags.approval.isEmpty()) {
            throw RegistryException.invalid(
                    option + " cannot be used with --if-match, --request-id, --request-approval or --approval",
                    "These options apply to one change. Omit them, or specify a single record.");
        }
    }
}
