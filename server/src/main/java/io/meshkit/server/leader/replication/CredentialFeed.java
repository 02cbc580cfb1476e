package io.meshkit.server.leader.replication;

import com.google.protobuf.ByteString;
import io.meshkit.client.CallSettings;
import io.meshkit.domain.replication.CredentialCopies;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.server.runtime.telemetry.Redaction;
import io.meshkit.v1.CopyCredentialsRequest;
import io.meshkit.v1.ListSharedCredentialsRequest;
import io.meshkit.v1.ListSharedCredentialsResponse;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.meshkit.v1.SharedCredentials;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread with which the Raft leader copies the credentials (tokens, certificates and revocations) that
 * another region shares, so that they are valid in this region too. It polls that region every second, and proposes new
 * entries to the local Raft log.
 */
final class CredentialFeed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialFeed.class);
    private static final long POLL_INTERVAL_MS = 1_000;
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(10);
    /** Regions learn at slightly different times that sharing is on, so the first failures are not reported. */
    private static final int FAILURES_TOLERATED = 3;

    private final RegionView regions;
    private final RegionLink source;
    private final LeaderLog log;
    private final BackgroundLoop loop;
    private volatile String problem = "";
    private volatile boolean hasCopiedAll;
    private long sinceRevision;
    private int failures;

    CredentialFeed(RegionView regions, RegionLink source, LeaderLog log) {
        this.regions = regions;
        this.source = source;
        this.log = log;
        this.loop = new BackgroundLoop("credentials-" + source.region().getName(), this::step);
    }

    CredentialFeed start() {
        loop.start();
        return this;
    }

    /** Returns why copying fails although the region is reachable, or an empty string. */
    String problem() {
        return source.lastResult().status().getReachable() ? problem : "";
    }

    /** Returns true once the feed has copied everything that the region had when the feed started. */
    boolean hasCopiedAll() {
        return hasCopiedAll;
    }

    private void step() throws InterruptedException {
        try {
            // The source is the link to the other region; its last status poll shows whether that region is
            // reachable.
            if (source.lastResult().status().getReachable()) {
                copyAll();
            }
            failures = 0;
            problem = "";
        } catch (RuntimeException e) {
            if (!loop.isClosed() && ++failures == FAILURES_TOLERATED + 1) {
                problem = regions.name() + " cannot copy the credentials of "
                        + source.region().getName() + ": " + RegionLink.describe(e);
                LOG.warn(
                        "Failed to copy the credentials of region {}; will retry: {}. Its new tokens,"
                                + " certificates and revocations do not apply in this region meanwhile. If this"
                                + " persists, run: omnirelay mesh replication status",
                        source.region().getName(),
                        Redaction.describe(e));
            }
        }
        Thread.sleep(POLL_INTERVAL_MS);
    }

    private void copyAll() {
        ListSharedCredentialsResponse page = copyPage(ByteString.EMPTY);
        // Resume from the first page's revision: a page may change after it was copied, and the next poll must see
        // that.
        long revision = page.getRevision();
        while (!page.getNextKey().isEmpty() && !loop.isClosed()) {
            page = copyPage(page.getNextKey());
        }
        sinceRevision = revision;
        hasCopiedAll = true;
    }

    private ListSharedCredentialsResponse copyPage(ByteString fromKey) {
        ListSharedCredentialsResponse page = source.client()
                .exchange(
                        ReplicationServiceGrpc.getListSharedCredentialsMethod(),
                        ListSharedCredentialsRequest.newBuilder()
                                .setSinceRevision(sinceRevision)
                                .setFromKey(fromKey)
                                .build(),
                        CallSettings.DEFAULT.withDeadline(PAGE_TIMEOUT))
                .response();
        SharedCredentials newCredentials =
                log.replica().read(view -> CredentialCopies.newEntries(view, page.getCredentials(), regions.nowMs()));
        if (newCredentials.getSerializedSize() > 0) {
            Replicator.propose(
                    log,
                    CopyCredentialsRequest.newBuilder()
                            .setCredentials(newCredentials)
                            .build());
            regions.wakeReplicator();
        }
        return page;
    }

    @Override
    public void close() {
        loop.close();
    }
}
