package io.omnirelay.transport.tls;

import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.ServerTls;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reload state of one endpoint's TLS files, which a {@link TlsWatcher} polls. When their contents change, it
 * validates them and passes them to the target, the component that serves TLS with them. If they are invalid, it logs
 * and records the problem and keeps the previous certificates. Thread-safe.
 */
public final class WatchedTls {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedTls.class);

    private final String name;
    private final TlsFiles files;
    private final boolean requireTrustedChain;
    private final TlsWatcher.Target target;
    private final InstantSource clock;
    private final Object lock = new Object();

    private ServerTls activeTls;
    private Instant usedSince;
    private List<CertificateState> certificates;
    private @Nullable ServerTls lastRead;
    private @Nullable String problem;
    private long reloads;
    private long failures;

    WatchedTls(String name, TlsFiles files, boolean requireTrustedChain, TlsWatcher.Target target, InstantSource clock)
            throws IOException {
        this.name = name;
        this.files = files;
        this.requireTrustedChain = requireTrustedChain;
        this.target = target;
        this.clock = clock;
        ServerTls initialTls = files.read();
        target.use(initialTls);
        this.activeTls = initialTls;
        this.usedSince = clock.instant();
        this.certificates = ServerCertificateChecks.describe(initialTls);
        List<String> problems = problems(initialTls, null);
        if (!problems.isEmpty()) {
            // Do not fail the start, because the process's other endpoints may still work.
            LOG.error(
                    "TLS certificates of {} are invalid, so connections may fail: {}. Replace the files;"
                            + " they are reloaded without a restart",
                    name,
                    String.join("; ", problems));
            problem = String.join("; ", problems);
        }
    }

    /**
     * The certificates in use and the results of reloads.
     *
     * @param name the name of the endpoint
     * @param usedSince when the certificates were loaded
     * @param reloads the number of successful reloads
     * @param failures the number of rejected changes, counting a repeated problem once
     * @param problem what is wrong with the current files; null if nothing is
     */
    public record Status(
            String name,
            Instant usedSince,
            List<CertificateState> certificates,
            long reloads,
            long failures,
            @Nullable String problem) {
        public Status {
            certificates = List.copyOf(certificates);
        }

        /** Returns the earliest expiry of the endpoint's own certificates, ignoring CAs. */
        public Instant expiry() {
            return firstToExpire().map(CertificateState::notAfter).orElse(Instant.MAX);
        }

        /** Returns the total lifetime of the certificate that expires first. */
        public Duration validity() {
            return firstToExpire()
                    .map(certificate -> Duration.between(certificate.lifetimeStart(), certificate.notAfter()))
                    .orElse(Duration.ZERO);
        }

        private Optional<CertificateState> firstToExpire() {
            return certificates.stream()
                    .filter(certificate -> !certificate.use().equals("ca"))
                    .min(Comparator.comparing(CertificateState::notAfter));
        }

        /** Returns the time until {@link #expiry}; negative afterwards. */
        public Duration remaining(Instant now) {
            return Duration.between(now, expiry());
        }
    }

    public Status status() {
        synchronized (lock) {
            return new Status(name, usedSince, certificates, reloads, failures, problem);
        }
    }

    /**
     * Reads the files, and applies a change only once two polls in a row have read the same contents, so that
     * half-written files are not used.
     */
    void poll() {
        synchronized (lock) {
            ServerTls current = read();
            if (current == null) {
                return;
            }
            if (current.equals(lastRead)) {
                applyIfValid(current);
            }
            lastRead = current;
        }
    }

    /** Reads the files, and applies a change at once. */
    void reload() {
        synchronized (lock) {
            ServerTls current = read();
            if (current != null) {
                lastRead = current;
                applyIfValid(current);
            }
        }
    }

    private @Nullable ServerTls read() {
        try {
            return files.read();
        } catch (IOException | IllegalArgumentException e) {
            lastRead = null;
            recordFailure("a file cannot be read: " + FileErrors.describe(e));
            return null;
        }
    }

    private void applyIfValid(ServerTls current) {
        if (current.equals(activeTls)) {
            if (failures > 0 && problem != null) {
                LOG.info("TLS certificates of {}: the files match the certificates in use again", name);
                problem = null;
            }
            return;
        }
        List<String> problems = problems(current, activeTls);
        if (!problems.isEmpty()) {
            recordFailure(String.join("; ", problems));
            return;
        }
        try {
            target.use(current);
        } catch (IllegalArgumentException e) {
            recordFailure(String.valueOf(e.getMessage()));
            return;
        }
        activeTls = current;
        usedSince = clock.instant();
        certificates = ServerCertificateChecks.describe(current);
        problem = null;
        reloads++;
        Status status = status();
        LOG.info(
                "TLS certificates of {} reloaded: {}, valid until {}",
                name,
                status.certificates().getFirst().subject(),
                status.expiry());
    }

    private List<String> problems(ServerTls tls, @Nullable ServerTls previousTls) {
        List<String> problems =
                ServerCertificateChecks.problems(tls, previousTls, requireTrustedChain, clock.instant());
        return problems.isEmpty() ? target.problems(tls) : problems;
    }

    private void recordFailure(String reason) {
        if (reason.equals(problem)) {
            return;
        }
        problem = reason;
        failures++;
        LOG.error(
                "TLS certificates of {} NOT reloaded, those loaded at {} stay in use: {}. Correct the files before"
                        + " the loaded certificates expire",
                name,
                usedSince,
                reason);
    }
}
