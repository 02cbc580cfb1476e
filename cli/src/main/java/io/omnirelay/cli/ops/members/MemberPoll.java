package io.omnirelay.cli.ops.members;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.util.Timestamps;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.CallSettings;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.ListQuorumMembersRequest;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.doctor.ClockOffset;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the status of every member of a quorum in parallel, and combines the responses into a {@link QuorumView}.
 * Members that client.yaml does not list are called at the addresses that the others report. Not thread-safe.
 */
public final class MemberPoll implements AutoCloseable {
    /** How long a node still reports that it is ready after its last contact with a majority. */
    private static final long READINESS_LAG_MS = 1_000;

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);

    private final MeshKitClient configuredClient;
    private final Function<List<Endpoint>, MeshKitClient> clientFactory;
    private final Set<String> knownNodeIds;
    private List<Endpoint> unlistedEndpoints = List.of();
    private @Nullable MeshKitClient unlistedClient;
    private Set<String> removedNodeIds = Set.of();

    /**
     * @param configuredClient a client for the nodes in client.yaml, which the caller closes
     * @param clientFactory opens a client for other nodes of the same quorum
     * @param localNodeIds the ids of nodes on this machine, which are also checked for having been removed
     */
    public MemberPoll(
            MeshKitClient configuredClient,
            Function<List<Endpoint>, MeshKitClient> clientFactory,
            Collection<String> localNodeIds) {
        this.configuredClient = configuredClient;
        this.clientFactory = clientFactory;
        this.knownNodeIds = Stream.concat(
                        configuredClient.endpoints().stream().map(Endpoint::node), localNodeIds.stream())
                .collect(Collectors.toSet());
    }

    /**
     * Queries the nodes in client.yaml, and then any other members that they report.
     *
     * @param timeout the timeout per call
     */
    public QuorumView poll(Duration timeout) {
        List<NodeStatus> statuses = new ArrayList<>(poll(configuredClient, true, timeout));
        List<QuorumMember> members = new QuorumView(statuses, removedNodeIds).members();
        if (!members.isEmpty()) {
            connectToUnlistedMembers(members);
            if (unlistedClient != null) {
                statuses.addAll(poll(unlistedClient, false, timeout));
            }
            refreshRemoved(members, firstResponder(statuses), timeout);
        }
        statuses.removeIf(nodeStatus -> removedNodeIds.contains(nodeStatus.node()));
        return new QuorumView(statuses, removedNodeIds).withMemberStates();
    }

    /** Polls the members of a session's quorum for a report, with the user's timeout if there is one. */
    public static QuorumView once(Session session, @Nullable Duration userTimeout) {
        try (MemberPoll poll = new MemberPoll(session.client(), session::connect, List.of())) {
            return poll.poll(userTimeout, REPORT_TIMEOUT);
        }
    }

    /** Polls with the user's timeout if there is one, and otherwise as {@link #confirmSilence} does. */
    public QuorumView poll(@Nullable Duration userTimeout, Duration defaultTimeout) {
        QuorumView view = userTimeout != null ? poll(userTimeout) : confirmSilence(() -> poll(defaultTimeout));
        if (view.ready() || !view.hasMajority()) {
            return view;
        }
        // Only a minority is ready, and it may not have noticed yet that the others are gone.
        Uninterruptibles.sleepUninterruptibly(READINESS_LAG_MS, TimeUnit.MILLISECONDS);
        return poll(userTimeout != null ? userTimeout : defaultTimeout);
    }

    /**
     * Polls, and polls again if no node has sent its status and a call has timed out. A new JVM on a busy machine can
     * need seconds for its first connection, which must not be taken for an outage.
     */
    public static QuorumView confirmSilence(Supplier<QuorumView> poll) {
        QuorumView view = poll.get();
        boolean inconclusive = view.nodes().stream().allMatch(node -> node.status() == null)
                && view.nodes().stream().anyMatch(NodeStatus::hasTimedOut);
        return inconclusive ? poll.get() : view;
    }

    /** Queries only the client's endpoints, without discovering other members. */
    public static QuorumView pollConfigured(MeshKitClient client, Duration timeout) {
        return new QuorumView(poll(client, true, timeout), Set.of());
    }

    private static List<NodeStatus> poll(MeshKitClient client, boolean isConfigured, Duration timeout) {
        MethodDescriptor<GetQuorumStatusRequest, GetQuorumStatusResponse> method =
                QuorumServiceGrpc.getGetQuorumStatusMethod();
        List<CompletableFuture<NodeStatus>> calls = new ArrayList<>();
        for (Endpoint endpoint : client.endpoints()) {
            // Call only this node, without retries.
            CallSettings settings = new CallSettings(timeout, endpoint.node(), false);
            Instant sentAt = Instant.now();
            calls.add(client.callAsync(method, GetQuorumStatusRequest.getDefaultInstance(), settings)
                    .handle((status, failure) -> NodeStatus.polled(
                            endpoint.node(), isConfigured, status, errorDetail(failure), clockOffset(sentAt, status))));
        }
        return calls.stream().map(CompletableFuture::join).toList();
    }

    private static @Nullable ClockOffset clockOffset(Instant sentAt, @Nullable GetQuorumStatusResponse status) {
        return status == null || !status.hasTime()
                ? null
                : ClockOffset.of(sentAt, Instant.ofEpochMilli(Timestamps.toMillis(status.getTime())), Instant.now());
    }

    private static @Nullable ErrorDetail errorDetail(@Nullable Throwable failure) {
        if (failure == null) {
            return null;
        }
        Throwable cause = FutureFailures.unwrap(failure);
        if (cause instanceof RegistryException registryError) {
            return registryError.detail();
        }
        throw new IllegalStateException(cause);
    }

    private void connectToUnlistedMembers(List<QuorumMember> members) {
        Set<String> names =
                configuredClient.endpoints().stream().map(Endpoint::node).collect(Collectors.toSet());
        List<Endpoint> endpoints = members.stream()
                .filter(member -> !names.contains(member.getNode()))
                .filter(member -> !member.getGrpcAddress().isEmpty())
                .map(Addresses::endpointOf)
                .toList();
        if (!endpoints.equals(unlistedEndpoints)) {
            close();
            unlistedEndpoints = endpoints;
            unlistedClient = endpoints.isEmpty() ? null : clientFactory.apply(endpoints);
        }
    }

    /** Returns a node from client.yaml that responded, or null. */
    private static @Nullable String firstResponder(List<NodeStatus> statuses) {
        return statuses.stream()
                .filter(nodeStatus -> nodeStatus.isConfigured() && nodeStatus.status() != null)
                .map(NodeStatus::node)
                .findFirst()
                .orElse(null);
    }

    /**
     * Updates which of the known nodes that are not members have been removed for good, according to the quorum's
     * membership history. The others may be about to rejoin.
     *
     * @param responderId the id of the node to query, or null for any
     */
    private void refreshRemoved(List<QuorumMember> members, @Nullable String responderId, Duration timeout) {
        Set<String> absentNodeIds = new HashSet<>(knownNodeIds);
        members.forEach(member -> absentNodeIds.remove(member.getNode()));
        if (removedNodeIds.equals(absentNodeIds)) {
            return;
        }
        try {
            removedNodeIds = configuredClient
                    .call(
                            QuorumServiceGrpc.getListQuorumMembersMethod(),
                            ListQuorumMembersRequest.getDefaultInstance(),
                            new CallSettings(timeout, responderId, false))
                    .getHistoryList()
                    .stream()
                    .filter(record -> record.getState() == QuorumMemberRecord.State.REMOVED)
                    .map(QuorumMemberRecord::getNode)
                    .filter(absentNodeIds::contains)
                    .collect(Collectors.toUnmodifiableSet());
        } catch (RegistryException e) {
            // The history is unavailable, so keep the last known result.
            return;
        }
    }

    @Override
    public void close() {
        if (unlistedClient != null) {
            unlistedClient.close();
            unlistedClient = null;
        }
    }
}
