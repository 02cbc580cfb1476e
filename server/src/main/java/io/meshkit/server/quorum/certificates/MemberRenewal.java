package io.meshkit.server.quorum.certificates;

import io.meshkit.raft.Member;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.clock.Pause;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread that keeps the TLS material of this member (a server of the Raft cluster) current. It
 * periodically synchronizes the certificate authorities with the other members ({@link Authorities}), and then renews
 * the member's certificate if that is due.
 */
public final class MemberRenewal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRenewal.class);

    private final MemberCertificateRenewer renewer;
    private final Authorities authorities;
    private final NodeClock clock;
    private final BackgroundLoop loop = new BackgroundLoop("member-renewal", this::step);

    private MemberRenewal(MemberCertificateRenewer renewer, Authorities authorities, NodeClock clock) {
        this.authorities = authorities;
        this.renewer = renewer;
        this.clock = clock;
    }

    /**
     * Creates and starts the thread.
     *
     * @param members supplies the current members, any of which may sign the renewal
     */
    public static MemberRenewal start(
            ServerConfig config,
            Replica replica,
            Supplier<List<Member>> members,
            Authorities authorities,
            MemberRenewalHandler renewalHandler,
            MemberCalls calls,
            NodeClock clock) {
        MemberRenewal renewal = new MemberRenewal(
                new MemberCertificateRenewer(
                        config,
                        replica,
                        members,
                        renewalHandler::renew,
                        calls,
                        clock::millis,
                        () -> ThreadLocalRandom.current().nextDouble(),
                        authorities::memberIssuer),
                authorities,
                clock);
        renewal.loop.start();
        return renewal;
    }

    private void step() throws InterruptedException {
        long triggersBefore = authorities.renewalTriggers();
        synchronize();
        long pauseMs = renewer.checkRenewal();
        // Sleep until the next check is due. A step of a CA rotation increments renewalTriggers() to request an
        // immediate check. Pause polls the duration while it sleeps, so returning 1 ms ends the sleep early.
        Pause.sleep(clock, () -> authorities.renewalTriggers() == triggersBefore ? pauseMs : 1);
    }

    private void synchronize() {
        try {
            authorities.synchronize();
        } catch (RuntimeException e) {
            if (!loop.isClosed()) {
                LOG.error(
                        "Failed to synchronize the CAs with the other members; will retry. This node may"
                                + " lack new CAs and their keys meanwhile. If this repeats, run: omnirelay quorum ca"
                                + " status",
                        e);
            }
        }
    }

    @Override
    public void close() {
        renewer.close();
        loop.close();
    }
}
