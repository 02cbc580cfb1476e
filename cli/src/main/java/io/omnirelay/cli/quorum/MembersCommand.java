package io.omnirelay.cli.quorum;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AddQuorumMemberRequest;
import io.meshkit.v1.ChangeQuorumMembersResponse;
import io.meshkit.v1.ListQuorumMembersRequest;
import io.meshkit.v1.ListQuorumMembersResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.QuorumChange;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RemoveQuorumMemberRequest;
import io.meshkit.v1.ReplaceQuorumMemberRequest;
import io.omnirelay.cli.common.Hosts;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum members}: lists, adds, removes and replaces the Raft members of a running quorum (the cluster
 * of registry servers). The server performs a change in the background, and the command polls until it ends.
 */
@Command(
        name = "members",
        description = "The quorum's members: shows, adds, removes and replaces them while it runs.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
final class MembersCommand {
    private static final long POLL_MS = 300;
    private static final String REPEAT_HINT = "Repeat the command. It resumes where it stopped.";

    @ParentCommand
    QuorumCommand quorum;

    /** The address of a new member. Its four ports are at offsets 0 to 3: HTTPS, gRPC, Raft and node-to-node. */
    @SuppressWarnings("NullAway.Init") // Required options are set by picocli.
    static final class AddressFlags {
        @Option(names = "--host", paramLabel = "HOST", required = true, description = "Where the new node runs.")
        String host;

        @Option(
                names = "--base-port",
                paramLabel = "PORT",
                description = "Its HTTPS port; +1 gRPC, +2 Raft, +3 node to node. Default: ${DEFAULT-VALUE}.")
        int basePort = 9440;

        String address(int offset) {
            Hosts.rejectWildcard(host);
            return (host.contains(":") ? "[" + Hosts.canonical(host) + "]" : host) + ":" + (basePort + offset);
        }
    }

    /** The reason and change ticket to record in the audit history. */
    static final class AuditFlags {
        @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the audit history.")
        String reason = "";

        @Option(names = "--ticket", paramLabel = "TICKET", description = "The change ticket, for the audit history.")
        String ticket = "";

        MutationOptions options() {
            return MutationOptions.newBuilder()
                    .setReason(reason)
                    .setChangeTicket(ticket)
                    .build();
        }
    }

    @Command(description = "Shows the members and their positions in the Raft log.")
    int list() {
        try (Session session = quorum.session()) {
            ListQuorumMembersResponse response = listMembers(session);
            Streams streams = quorum.streams();
            switch (quorum.global().format()) {
                case JSON -> streams.out().println(Json.indented(response));
                case YAML -> streams.out().print(Json.yamlWithDefaults(response));
                case TABLE -> MembersView.print(response, streams);
            }
        }
        return 0;
    }

    @Command(
            description = "Adds a node that was started with node.initial-state: join, and waits until it is a voter.",
            footer = {"", "It first catches up without a vote. Its id must not be that of a current or former member."})
    int add(
            @Parameters(paramLabel = "NODE", description = "The new node's id.") String node,
            @Mixin AddressFlags address,
            @Mixin AuditFlags audit) {
        try (Session session = quorum.session()) {
            return runChange(
                    session,
                    QuorumServiceGrpc.getAddQuorumMemberMethod(),
                    AddQuorumMemberRequest.newBuilder()
                            .setOptions(audit.options())
                            .setNode(node)
                            .setHttpsAddress(address.address(0))
                            .setGrpcAddress(address.address(1))
                            .setRaftAddress(address.address(2))
                            .setNodeAddress(address.address(3))
                            .build());
        }
    }

    @Command(
            description =
                    "Removes a member permanently; its process stops. A leader must transfer its leadership first.")
    int remove(
            @Parameters(paramLabel = "NODE", description = "The member's id.") String node,
            @Mixin AuditFlags audit,
            @Option(names = "--force", description = "Remove it even if no other member can issue certificates.")
                    boolean force,
            @Option(
                            names = {"-y", "--yes"},
                            description = "Do not prompt for confirmation.")
                    boolean yes) {
        requireYes(yes, "remove " + node);
        try (Session session = quorum.session()) {
            return runChange(
                    session,
                    QuorumServiceGrpc.getRemoveQuorumMemberMethod(),
                    RemoveQuorumMemberRequest.newBuilder()
                            .setForce(force)
                            .setOptions(audit.options())
                            .setNode(node)
                            .build());
        }
    }

    @Command(description = "Adds a node and, once it votes, removes another, for example one whose host is gone.")
    int replace(
            @Parameters(paramLabel = "OLD", description = "The member to remove.") String replaced,
            @Parameters(paramLabel = "NEW", description = "The new node's id.") String node,
            @Mixin AddressFlags address,
            @Mixin AuditFlags audit,
            @Option(names = "--force", description = "Remove it even if no other member can issue certificates.")
                    boolean force,
            @Option(
                            names = {"-y", "--yes"},
                            description = "Do not prompt for confirmation.")
                    boolean yes) {
        requireYes(yes, "replace " + replaced);
        try (Session session = quorum.session()) {
            return runChange(
                    session,
                    QuorumServiceGrpc.getReplaceQuorumMemberMethod(),
                    ReplaceQuorumMemberRequest.newBuilder()
                            .setForce(force)
                            .setOptions(audit.options())
                            .setReplaced(replaced)
                            .setNode(node)
                            .setHttpsAddress(address.address(0))
                            .setGrpcAddress(address.address(1))
                            .setRaftAddress(address.address(2))
                            .setNodeAddress(address.address(3))
                            .build());
        }
    }

    private static void requireYes(boolean yes, String action) {
        if (!yes) {
            throw RegistryException.invalid(
                    "confirmation is required to " + action, "Removing a member is permanent. Add --yes to confirm.");
        }
    }

    private <Q extends Message> int runChange(
            Session session, MethodDescriptor<Q, ChangeQuorumMembersResponse> method, Q request) {
        try {
            return awaitChange(session, beginChange(session, method, request));
        } catch (RegistryException e) {
            // The usual hint is about request ids, which a change of members does not need.
            throw e.code() == ErrorCode.LEADERSHIP_LOST
                    ? new RegistryException(
                            e.detail().toBuilder().setHint(REPEAT_HINT).build())
                    : e;
        }
    }

    /** Sends the request again once, because the node that received it may be the one that it has just stopped. */
    private <Q extends Message> ChangeQuorumMembersResponse beginChange(
            Session session, MethodDescriptor<Q, ChangeQuorumMembersResponse> method, Q request) {
        try {
            return session.call(method, request);
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.LEADERSHIP_LOST) {
                throw e;
            }
            quorum.streams()
                    .note("repeating the request after a leader change: "
                            + e.detail().getMessage());
            pause();
            return session.call(method, request);
        }
    }

    /** Polls until the membership change ends, prints its result, and returns the exit code. */
    private int awaitChange(Session session, ChangeQuorumMembersResponse startResponse) {
        QuorumChange change = startResponse.getChange();
        while (change.getPhase().equals("joining") || change.getPhase().equals("leaving")) {
            pause();
            change = listMembers(session).getChange();
            if (!change.getStartedAt().equals(startResponse.getChange().getStartedAt())) {
                throw RegistryException.of(
                        ErrorCode.LEADERSHIP_LOST,
                        "the membership change may be incomplete: the leader no longer reports its progress, possibly"
                                + " because a new leader was elected",
                        REPEAT_HINT);
            }
        }
        if (change.getPhase().equals("done") && !change.getKind().equals("add")) {
            markRemovedLocally(change.getKind().equals("replace") ? change.getReplaced() : change.getNode());
        }
        Format format = quorum.global().format();
        Streams streams = quorum.streams();
        switch (format) {
            case JSON -> streams.out().println(Json.indented(change));
            case YAML -> streams.out().print(Json.yamlWithDefaults(change));
            case TABLE -> streams.out().println(MembersView.describe(change));
        }
        if (change.getPhase().equals("done")) {
            streams.err()
                    .println("note: update each client.yaml with: " + refreshCommand(session, change, startResponse));
        }
        return change.getPhase().equals("failed") ? ErrorCode.PRECONDITION_FAILED.exitCode() : 0;
    }

    /**
     * Returns the command that updates a client.yaml to the new members. If the file lists only the removed member, the
     * command names a remaining member with {@code --server}.
     */
    private static String refreshCommand(
            Session session, QuorumChange change, ChangeQuorumMembersResponse startResponse) {
        String removedNode = change.getKind().equals("remove") ? change.getNode() : change.getReplaced();
        boolean hasNoOtherEndpoint = session.context().endpoints().stream()
                .allMatch(endpoint -> endpoint.node().equals(removedNode));
        return "omnirelay context refresh"
                + startResponse.getMembersList().stream()
                        .filter(member ->
                                hasNoOtherEndpoint && !member.getNode().equals(removedNode))
                        .findFirst()
                        .map(member -> " --server " + member.getHttpsAddress())
                        .orElse("");
    }

    /**
     * Marks the node as removed in the local quorum's directory, so that {@code quorum up} knows of the removal without
     * querying the quorum.
     */
    private void markRemovedLocally(String node) {
        try {
            new NodeMarks(Layout.of(quorum.resolveContext().directory())).markRemoved(node);
        } catch (IOException e) {
            // Without the mark, {@code quorum up} queries the quorum.
            return;
        }
    }

    private static ListQuorumMembersResponse listMembers(Session session) {
        return session.call(
                QuorumServiceGrpc.getListQuorumMembersMethod(), ListQuorumMembersRequest.getDefaultInstance());
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "interrupted while waiting for the membership change",
                    "The change continues in the background. To check it, run: omnirelay quorum members list",
                    e);
        }
    }
}
