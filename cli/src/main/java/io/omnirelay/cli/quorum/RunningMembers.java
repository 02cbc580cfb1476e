package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityServiceGrpc;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ListAuthoritiesRequest;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.internal.backup.KnownAuthorities;
import io.omnirelay.pki.QuorumAuthority;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Queries the members that are still running before {@code quorum recover} rebuilds a quorum that has lost its
 * majority. It verifies that the majority is really lost or, for a dry run, that the keys in the local quorum directory
 * are current. It also fetches the CAs that those members use.
 */
final class RunningMembers {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READINESS_LAG = Duration.ofMillis(1_100);

    private final MeshKitClient client;
    private final ClientContext context;
    private List<NodeStatus> statuses;

    RunningMembers(MeshKitClient client, ClientContext context) {
        this.client = client;
        this.context = context;
        this.statuses = MemberPoll.confirmSilence(() -> MemberPoll.pollConfigured(client, QUERY_TIMEOUT))
                .nodes();
    }

    /** Throws if a majority is still running. Nodes that reject the local credential count as running. */
    void requireMajorityLost() throws InterruptedException {
        if (statuses.stream().anyMatch(NodeStatus::ready)) {
            // A node reports that it is ready for up to a second after it has lost the others.
            Thread.sleep(READINESS_LAG);
            statuses = MemberPoll.pollConfigured(client, QUERY_TIMEOUT).nodes();
        }
        long runningCount = statuses.stream()
                .filter(node -> (node.status() != null && !node.isCorrupted()) || failsAuthentication(node))
                .count();
        if (runningCount > statuses.size() / 2 || statuses.stream().anyMatch(NodeStatus::ready)) {
            throw RegistryException.precondition(
                    "the quorum has not lost its majority: " + runningCount + " of " + statuses.size()
                            + " nodes answer",
                    "Recovery is not needed: a member that has lost its data is repaired automatically, and omnirelay"
                            + " mesh backup restore undoes a bad change. To replace this quorum anyway, stop its nodes"
                            + " first.");
        }
    }

    /** Throws if no member responds and one fails authentication, which means that the local keys are outdated. */
    void requireCurrentKeys() {
        if (statuses.stream().anyMatch(node -> node.status() != null)) {
            return;
        }
        for (NodeStatus node : statuses) {
            ErrorDetail error = node.error();
            if (error != null && failsAuthentication(node)) {
                throw RegistryException.precondition(
                        "the keys in --data are out of date: " + node.node()
                                + " is running, but authentication failed: " + Visible.escapeLine(error.getMessage()),
                        "A CA was rotated, or the administrator's credential is no longer valid. Replace the --data"
                                + " directory with a current copy of the quorum's directory, and save a new backup.");
            }
        }
    }

    /**
     * Returns true if authentication with the node fails, although its certificate is not from another quorum. A node
     * of another quorum at the same address does not count as a running member.
     */
    private boolean failsAuthentication(NodeStatus node) {
        ErrorDetail error = node.error();
        return error != null
                && new RegistryException(error).code() == ErrorCode.UNAUTHENTICATED
                && context.endpoints().stream()
                        .filter(endpoint -> endpoint.node().equals(node.node()))
                        .flatMap(endpoint -> ServerCertificateReader.fetch(endpoint, QUERY_TIMEOUT).stream())
                        .anyMatch(certificate -> quorumIds(certificate).allMatch(context.clusterId()::equals));
    }

    private static Stream<String> quorumIds(X509Certificate certificate) {
        return Stream.of(QuorumAuthority.values()).flatMap(kind -> kind.quorumId(certificate).stream());
    }

    /** Returns the CAs according to the first member that lists them, or an empty list. */
    List<AuthorityRecord> authorities(Streams streams) {
        for (NodeStatus node : statuses) {
            if (node.status() != null && node.status().getClusterId().equals(context.clusterId())) {
                try {
                    return KnownAuthorities.collect(client.call(
                            AuthorityServiceGrpc.getListAuthoritiesMethod(),
                            ListAuthoritiesRequest.getDefaultInstance(),
                            new CallSettings(QUERY_TIMEOUT, node.node(), false)));
                } catch (RegistryException e) {
                    streams.err()
                            .println("note: " + node.node()
                                    + " failed to list its CAs, so the local keys were not compared with"
                                    + " them: "
                                    + Visible.escapeLine(e.detail().getMessage()));
                }
            }
        }
        return List.of();
    }
}
