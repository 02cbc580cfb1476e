package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.DiskProblem;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetScrubRequest;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.Scrub;
import io.meshkit.v1.Scrub.State;
import io.meshkit.v1.ScrubServiceGrpc;
import io.meshkit.v1.StartScrubRequest;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.transport.internal.formats.Mapping;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum scrub}: makes each registry server verify the checksums of its data files, to find silent
 * disk corruption. It scrubs one member at a time, long-polls for the result, and prints a table.
 */
@Command(
        name = "scrub",
        description = "Verifies the checksums of the members' files, one member at a time, and waits for the"
                + " results. A member that finds damage stops serving until its data is replaced.",
        exitCodeListHeading = "Exit code:%n",
        exitCodeList = {
            "0:No member found damage.",
            "1:A member found damage.",
            "9:A member did not finish its scrub; the others found no damage."
        })
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
final class ScrubCommand implements Callable<Integer> {
    private static final long WAIT_MS = 5_000;
    private static final Duration STATUS_DEADLINE = Duration.ofSeconds(2);

    private static final TextTable<Scrub> TABLE = TextTable.<Scrub>builder()
            .text("NODE", Scrub::getNode)
            .text("RESULT", scrub -> scrub.getState().name().toLowerCase(Locale.ROOT))
            .number("BYTES", Scrub::getBytesRead)
            .build();

    @ParentCommand
    QuorumCommand quorum;

    @Parameters(paramLabel = "MEMBER", description = "The members to scrub. Default: --node, or else all.")
    List<String> requestedMembers = new ArrayList<>();

    @Override
    public Integer call() {
        Streams streams = quorum.streams();
        List<Scrub> results = new ArrayList<>();
        try (Session session = quorum.session().withCurrentMembers()) {
            for (String member : selectMembers(members(session))) {
                results.add(scrub(session, member, streams));
            }
        }
        show(results, quorum.global().format(), streams);
        if (results.stream().anyMatch(scrub -> scrub.getState() == State.CORRUPTED)) {
            return 1;
        }
        return results.stream().anyMatch(scrub -> scrub.getState() == State.FAILED)
                ? ErrorCode.NO_QUORUM.exitCode()
                : 0;
    }

    private static List<String> members(Session session) {
        return session.client().endpoints().stream().map(Endpoint::node).toList();
    }

    private Set<String> selectMembers(List<String> members) {
        Set<String> selectedMembers = new LinkedHashSet<>(requestedMembers);
        Optional.ofNullable(quorum.global().node()).ifPresent(selectedMembers::add);
        for (String member : selectedMembers) {
            if (!members.contains(member)) {
                throw RegistryException.invalid(
                        member + " is not a member of the quorum", QuorumErrors.specifyOneOf(members));
            }
        }
        return selectedMembers.isEmpty() ? new LinkedHashSet<>(members) : selectedMembers;
    }

    private static Scrub scrub(Session session, String member, Streams streams) {
        CallSettings settings = session.settings().withNode(member);
        Scrub scrub = Scrub.newBuilder().setNode(member).build();
        try {
            StartScrubRequest startRequest =
                    StartScrubRequest.newBuilder().setWaitMs(WAIT_MS).build();
            scrub = session.client()
                    .call(ScrubServiceGrpc.getStartScrubMethod(), startRequest, settings)
                    .getScrub();
            if (isUnfinished(scrub)) {
                streams.err().println("waiting for " + member + "; its scrub continues if you interrupt this command");
            }
            while (isUnfinished(scrub)) {
                GetScrubRequest getRequest = GetScrubRequest.newBuilder()
                        .setId(scrub.getId())
                        .setWaitMs(WAIT_MS)
                        .build();
                scrub = session.client()
                        .call(ScrubServiceGrpc.getGetScrubMethod(), getRequest, settings)
                        .getScrub();
            }
            return scrub;
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.UNAUTHENTICATED || e.code() == ErrorCode.FORBIDDEN) {
                throw e;
            }
            return resultAfterFailure(session, scrub.toBuilder(), e);
        }
    }

    private static boolean isUnfinished(Scrub scrub) {
        return scrub.getState() == State.QUEUED || scrub.getState() == State.RUNNING;
    }

    /**
     * Builds the result of a scrub whose RPC failed. A member that finds corruption stops serving, so the status of
     * every member is searched for a corruption report about it.
     */
    private static Scrub resultAfterFailure(Session session, Scrub.Builder scrub, RegistryException failure) {
        for (String member : members(session)) {
            for (DiskProblem problem : diskProblems(session, member)) {
                if (problem.getNode().equals(scrub.getNode()) && problem.getKind() == DiskProblem.Kind.CORRUPTION) {
                    return scrub.setState(State.CORRUPTED)
                            .setFile(problem.getPath())
                            .setProblem(problem.getMessage())
                            .build();
                }
            }
        }
        // The id is 0 if the member never confirmed the start of the scrub.
        String explanation = scrub.getId() == 0
                ? "it did not start a scrub; it may be down, or its version may be too old"
                : "it stopped or restarted during the scrub; check its log for corruption errors";
        return scrub.setState(State.FAILED)
                .setProblem(explanation + " (" + failure.getMessage() + ")")
                .build();
    }

    private static List<DiskProblem> diskProblems(Session session, String member) {
        try {
            return session.client()
                    .call(
                            QuorumServiceGrpc.getGetQuorumStatusMethod(),
                            GetQuorumStatusRequest.getDefaultInstance(),
                            new CallSettings(STATUS_DEADLINE, member, false))
                    .getDiskProblemsList();
        } catch (RegistryException e) {
            return List.of();
        }
    }

    private static void show(List<Scrub> results, Format format, Streams streams) {
        if (format != Format.TABLE) {
            streams.out().print(Json.format(format, Mapping.of("scrubs", results)));
            return;
        }
        TABLE.print(results, streams);
        for (Scrub scrub : results) {
            if (scrub.getState() == State.CORRUPTED) {
                streams.err().println("error: CORRUPTION: " + scrub.getNode() + ": " + scrub.getProblem());
                streams.err().println("hint: To follow the member's repair, run: omnirelay quorum status");
            } else if (scrub.getState() == State.FAILED) {
                streams.err().println("error: " + scrub.getNode() + ": " + scrub.getProblem());
            }
        }
    }
}
