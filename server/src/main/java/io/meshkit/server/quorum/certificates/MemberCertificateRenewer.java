package io.meshkit.server.quorum.certificates;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.PossessionProof;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.validation.Times;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.config.BootstrapSettings;
import io.meshkit.server.runtime.config.NodeSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RenewCertificateRequest;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.SigningRequest;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews this member's TLS certificate when it is due, or earlier after a CA rotation. It generates a new private key,
 * which never leaves this node, and has the certificate signed by a member that holds the member CA's key. Key and
 * certificate are then replaced atomically.
 *
 * <p>It renews only the certificates that the registry has issued, and the initial ones with which the founding members
 * were created. Others are the operator's responsibility. Not thread-safe.
 */
final class MemberCertificateRenewer {
    private static final Logger LOG = LoggerFactory.getLogger(MemberCertificateRenewer.class);
    private static final long RPC_TIMEOUT_MS = 10_000;
    private static final long CHECK_INTERVAL_MS_MIN = 1_000;
    static final long PAUSE_MS_MAX = 60_000;
    /** After a failure, retries are spaced so that this many fit into the certificate's remaining lifetime. */
    static final int RETRIES_BEFORE_EXPIRY = 20;
    /** The time until renewal is randomly extended by up to this fraction, so that members do not renew together. */
    private static final double JITTER_FRACTION = 0.2;

    /** Signs a renewal with this node's copy of the CA key. It is tried before other members are asked. */
    interface LocalRenewer {
        /** Issues the node's new certificate, like {@link MemberRenewalHandler#renew}. */
        JoinResponse renew(
                RenewCertificateRequest request, NodeId node, X509Certificate currentCertificate, Deadline deadline);
    }

    private final ServerConfig config;
    private final Replica replica;
    private final Supplier<List<Member>> members;
    private final LocalRenewer localRenewer;
    private final MemberCalls calls;
    private final LongSupplier clockMs;
    private final DoubleSupplier random;
    private final Supplier<Optional<CurrentIssuer>> issuer;
    private volatile boolean closed;
    private final ClientPortCertificate clientPort;
    /** The serial number of the certificate for which dueMs and expiryMs were computed. */
    private String dueSerial = "";

    private String lastWarning = "";
    /** The reason for the last early renewal. A reason triggers only one renewal, even if it persists afterwards. */
    private String lastEarlyReason = "";

    private long dueMs;
    private long expiryMs;

    /**
     * @param members supplies the current members, any of which may sign the renewal
     * @param clockMs Unix ms
     * @param random random numbers in [0, 1)
     * @param issuer the current member CA, if it is known
     */
    MemberCertificateRenewer(
            ServerConfig config,
            Replica replica,
            Supplier<List<Member>> members,
            LocalRenewer localRenewer,
            MemberCalls calls,
            LongSupplier clockMs,
            DoubleSupplier random,
            Supplier<Optional<CurrentIssuer>> issuer) {
        this.issuer = issuer;
        this.config = config;
        this.replica = replica;
        this.members = members;
        this.localRenewer = localRenewer;
        this.calls = calls;
        this.clockMs = clockMs;
        this.random = random;
        this.clientPort = new ClientPortCertificate(config, replica);
    }

    /**
     * Renews the certificate if it is due. Blocks; never throws: a failure is logged and leaves the certificate as it
     * was.
     *
     * @return ms until the next call
     */
    long checkRenewal() {
        long intervalMs = Math.max(CHECK_INTERVAL_MS_MIN, config.get(NodeSettings.TLS_RELOAD_INTERVAL_MS));
        try {
            renewIfDue();
            lastWarning = "";
            return intervalMs;
        } catch (RegistryException | IOException | GeneralSecurityException e) {
            warnOnce(FileErrors.describe(e));
            return Math.max(intervalMs, retryDelayMs());
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.error("Failed to renew this member's certificate; will retry. {}", expiryNotice(), e);
            }
            return PAUSE_MS_MAX;
        }
    }

    /** Logs each distinct failure only once, because a long-lived certificate may be due for a year. */
    private void warnOnce(String reason) {
        if (!closed && !reason.equals(lastWarning)) {
            LOG.warn("Failed to renew this member's certificate; will retry: {}. {}", reason, expiryNotice());
            lastWarning = reason;
        }
    }

    private String expiryNotice() {
        return "The other members refuse this node once the certificate has expired"
                + (expiryMs == 0 ? "" : " (at " + Instant.ofEpochMilli(expiryMs) + ")")
                + ". If this persists, run: omnirelay quorum ca status";
    }

    /** Returns the delay before a retry. After expiry it is the maximum, because only an operator can help then. */
    private long retryDelayMs() {
        long remainingMs = expiryMs - clockMs.getAsLong();
        return remainingMs <= 0 ? PAUSE_MS_MAX : Math.min(PAUSE_MS_MAX, remainingMs / RETRIES_BEFORE_EXPIRY);
    }

    private void renewIfDue() throws IOException, GeneralSecurityException {
        X509Certificate currentCertificate =
                Pem.certificate(TextFiles.read(config.raftTls().certificate()));
        String serial = currentCertificate.getSerialNumber().toString(16);
        WorkloadCertificate storedRecord;
        try (StoreSnapshot view = replica.snapshot()) {
            storedRecord = CERTIFICATE.get(view, CERTIFICATE.ref(serial));
        }
        // A founding member's initial certificate has no stored record, so one is derived from the certificate.
        WorkloadCertificate certificateRecord = storedRecord != null
                ? storedRecord
                : FirstCertificates.toRecord(replica.self(), currentCertificate).orElse(null);
        if (certificateRecord == null
                || !certificateRecord.getMember().getNode().equals(config.node())) {
            return;
        }
        if (storedRecord != null) {
            // Serves the registry-issued certificate on the client port too, if clients will accept it.
            clientPort.install(currentCertificate);
        }
        if (!serial.equals(dueSerial)) {
            dueSerial = serial;
            dueMs = dueMs(certificateRecord);
            expiryMs = Times.unixMs(certificateRecord.getExpiresAt());
        }

        // The client port's separate certificate, if it has one that the renewed certificate will replace.
        Optional<X509Certificate> clientPortCertificate = clientPort.replaceableCertificate();
        Optional<String> earlyRenewalReason = new EarlyRenewal(config)
                .reason(currentCertificate, clientPortCertificate, issuer.get().map(CurrentIssuer::certificate))
                .filter(reason -> !reason.equals(lastEarlyReason));
        if (earlyRenewalReason.isPresent() || clockMs.getAsLong() >= dueMs) {
            renew(
                    currentCertificate,
                    serial,
                    clientPortCertificate.filter(
                            certificate -> EarlyRenewal.hasExtraHostNames(certificate, currentCertificate)));
            earlyRenewalReason.ifPresent(reason -> {
                lastEarlyReason = reason;
                LOG.info("This member's certificate was renewed early, because {}", reason);
            });
        }
    }

    private long dueMs(WorkloadCertificate certificateRecord) {
        long issuedAtMs = Times.unixMs(certificateRecord.getIssuedAt());
        double lifetimeFraction = config.get(BootstrapSettings.MEMBER_RENEW_PERCENT)
                / 100.0
                * (1 + JITTER_FRACTION * random.getAsDouble());
        return issuedAtMs + (long) ((Times.unixMs(certificateRecord.getExpiresAt()) - issuedAtMs) * lifetimeFraction);
    }

    /**
     * Obtains and installs a new certificate.
     *
     * @param clientPortCertificate the client port's certificate, if it has host names that the new one needs too
     */
    private void renew(
            X509Certificate currentCertificate, String serial, Optional<X509Certificate> clientPortCertificate)
            throws IOException, GeneralSecurityException {
        MemberCredentials files = MemberCredentials.ofRaftPort(config);
        // Throws if the files cannot be replaced, so that no certificate is issued that could not be stored.
        var unused = files.directory();
        KeyPair keys = CertificateAuthority.newKeys();
        JoinResponse response = requestRenewal(
                currentCertificate,
                buildRequest(serial, keys).toBuilder()
                        .setServerCertificate(
                                clientPortCertificate.map(Pem::encode).orElse(""))
                        .build());
        X509Certificate newCertificate = Pem.certificate(response.getCertificateChain());
        if (!newCertificate.getPublicKey().equals(keys.getPublic())) {
            throw new GeneralSecurityException("the response contains a certificate for another key");
        }
        String newSerial = response.getCertificate().getSerial();
        files.replace(currentCertificate, Pem.encode(keys.getPrivate()), response.getCertificateChain());
        LOG.info(
                "This member's certificate {} was renewed; the new certificate {} is valid until {}",
                serial,
                newSerial,
                Instant.ofEpochMilli(Times.unixMs(response.getCertificate().getExpiresAt())));
        clientPort.install(newCertificate);
    }

    private RenewCertificateRequest buildRequest(String serial, KeyPair keys) throws GeneralSecurityException {
        String pem = SigningRequest.pem(keys);
        String hash = HexFormat.of().formatHex(SigningRequest.parse(pem).publicKeySha256());
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(keys.getPrivate());
        // Signs with the new private key, to prove that this node holds it.
        signer.update(PossessionProof.ofRenewal(config.clusterId().toString(), serial, hash));
        return RenewCertificateRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder().setRequestId(RequestIds.next("renewal")))
                .setCertificateRequest(pem)
                .setSignature(ByteString.copyFrom(signer.sign()))
                .build();
    }

    /**
     * Requests the certificate from this node first, and then from each other member until one succeeds. Skips members
     * that lack the key of the current member CA.
     */
    private JoinResponse requestRenewal(X509Certificate currentCertificate, RenewCertificateRequest request) {
        Optional<CurrentIssuer> currentIssuer = issuer.get();
        Predicate<NodeId> canSign =
                node -> currentIssuer.isEmpty() || currentIssuer.get().holders().contains(node);
        RegistryException lastError = RegistryException.precondition("no member has the key of the member CA", "");
        try {
            if (canSign.test(replica.self())) {
                return localRenewer.renew(request, replica.self(), currentCertificate, Deadline.inMs(RPC_TIMEOUT_MS));
            }
        } catch (RegistryException e) {
            lastError = e;
        }
        for (Member member : members.get()) {
            if (closed || member.id().equals(replica.self()) || !canSign.test(member.id())) {
                continue;
            }
            try {
                return Waits.await(
                        calls.call(member.id(), MemberNodeServiceGrpc.getRenewMethod(), request, RPC_TIMEOUT_MS),
                        Deadline.inMs(RPC_TIMEOUT_MS));
            } catch (RegistryException e) {
                lastError = e;
            }
        }
        throw RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "no member could renew the certificate: " + lastError.getMessage(),
                BootstrapErrors.CA_STATUS_HINT,
                lastError);
    }

    /** Stops contacting further members. May be called from any thread. */
    void close() {
        closed = true;
    }
}
