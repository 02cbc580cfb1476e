package io.meshkit.server.bootstrap;

import io.meshkit.raft.Member;
import io.meshkit.raft.Replica;
import io.meshkit.server.clock.NodeClock;
import io.meshkit.server.clock.Pause;
import io.meshkit.server.config.ServerConfig;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Checks {@link OwnCertificate} at intervals, so that it is renewed in time. Thread: its own. */
public final class MemberRenewal implements AutoCloseable {
    private final OwnCertificate certificate;
    private final NodeClock clock;
    private final Thread thread;
    private volatile boolean closed;

    private MemberRenewal(OwnCertificate certificate, NodeClock clock) {
        this.certificate = certificate;
        this.clock = clock;
        this.thread = Thread.ofPlatform().name("member-renewal").daemon().unstarted(this::run);
    }

    /** @param members the current ones, which may be asked to renew it */
    public static MemberRenewal start(
            ServerConfig config,
            Replica replica,
            Supplier<List<Member>> members,
            RenewalAnswers self,
            RenewalCalls others,
            NodeClock clock) {
        MemberRenewal renewal = new MemberRenewal(
                new OwnCertificate(
                        config,
                        replica,
                        members,
                        self::renew,
                        others,
                        clock::millis,
                        () -> ThreadLocalRandom.current().nextDouble()),
                clock);
        renewal.thread.start();
        return renewal;
    }

    private void run() {
        while (!closed) {
            try {
                long pauseMs = certificate.look();
                Pause.of(clock, () -> pauseMs);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        certificate.close();
        thread.interrupt();
    }
}
