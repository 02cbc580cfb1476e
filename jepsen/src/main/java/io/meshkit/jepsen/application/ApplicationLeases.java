package io.meshkit.jepsen.application;

import io.meshkit.api.RegistryException;
import io.meshkit.client.LeadershipHandle;
import io.meshkit.client.LeaseHandle;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import java.time.Duration;

/**
 * Holds a peer registration and the leadership of an election for the sample application that runs during a fault test.
 * The application acquires both at its start and must keep them until it finishes. Both depend on leases, and losing
 * either is reported as a problem.
 */
final class ApplicationLeases {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final MeshKitClient client;
    private final ApplicationReporter reporter;
    private final String name;
    private final LeaseHandle registration;
    private final LeadershipHandle leadership;
    private final long fencingToken;

    /** @param name the id of the peer and the name of the leadership */
    ApplicationLeases(MeshKitClient client, ApplicationReporter reporter, String name) {
        this.client = client;
        this.reporter = reporter;
        this.name = name;
        long sentNanos = System.nanoTime();
        PeerMutationResponse response = client.peers()
                .register(Peer.newBuilder().setId(name).setRole("application").build(), TTL, defaultOptions());
        this.registration = client.leases()
                .keepAlive(
                        response.getPeer().getLease().getId(),
                        TTL,
                        sentNanos,
                        reason -> reporter.reportProblem("the registration was lost: " + reason));
        this.leadership = client.leadership(name)
                .campaign(name, TTL, reason -> reporter.reportProblem("the leadership was lost: " + reason));
        this.fencingToken = leadership.elected().join();
    }

    private static MutationOptions defaultOptions() {
        return MutationOptions.getDefaultInstance();
    }

    /** Returns mutation options with the fencing token, or without it if the leadership has been lost. */
    MutationOptions fencedOptions() {
        return leadership.isLeader() ? leadership.guarded(defaultOptions()) : defaultOptions();
    }

    /** Checks that the registry still records the registration and the leadership as held, and releases them. */
    void verifyAndRelease() {
        try {
            Leadership currentLeadership = client.leadership(name).get();
            if (currentLeadership.getFencingToken() != fencingToken
                    || !currentLeadership.getLeaderId().equals(name)) {
                reporter.reportProblem("the leadership has changed by the end: " + currentLeadership);
            }
            long lease = client.peers().get(name).getLease().getId();
            if (lease != registration.id()) {
                reporter.reportProblem("the registration has lease " + lease + " at the end, not " + registration.id());
            }
            leadership.resign();
            registration.close();
            client.peers().leave(name, registration.id(), defaultOptions());
        } catch (RegistryException e) {
            reporter.reportProblem("failed to release the registration or the leadership: " + e);
        }
    }
}
