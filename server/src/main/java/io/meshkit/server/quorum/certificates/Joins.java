package io.meshkit.server.quorum.certificates;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.PossessionProof;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.v1.Attestation;
import io.meshkit.v1.Credential;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.NodeEndpoint;
import io.meshkit.v1.RenewCertificateRequest;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.SigningRequest;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Performs the cryptographic steps of the Join RPC, with which a new workload or member exchanges a join token for a
 * certificate, and of RenewCertificate. The deterministic state machine cannot do these steps.
 *
 * <p>Before a request enters the Raft log, this class verifies that the caller holds the private key, and generates a
 * serial number. It returns a {@link PreprocessedRequest}: the prepared request, and a function to run after the state
 * machine has recorded the certificate. That function signs the certificate and adds it to the response. Members
 * (registry servers) and workloads have separate CAs. Thread-safe.
 */
public final class Joins {
    /** Limit of a certificate request, in bytes. */
    static final int CERTIFICATE_REQUEST_BYTES_MAX = 8 * 1024;

    private static final int SERIAL_BYTES = 16;
    /** Renewal is due at a random 60–73 % of the lifetime, so that workloads do not all renew at the same time. */
    private static final double RENEW_FRACTION_MIN = 0.60;

    private static final double RENEW_FRACTION_JITTER = 0.13;

    private final SecureRandom random;
    private final String quorumId;
    private final Issuer issuer;
    private final MemberAuthority memberAuthority;
    private final TrustFile serverTrust;
    private final PossessionAttestor attestor;
    private final Supplier<List<NodeEndpoint>> endpoints;
    private final JoinRateLimiter rateLimiter;

    /** @param endpoints the members' current client ports */
    public Joins(
            SecureRandom random,
            String quorumId,
            Issuer issuer,
            MemberAuthority memberAuthority,
            TrustFile serverTrust,
            PossessionAttestor attestor,
            Supplier<List<NodeEndpoint>> endpoints,
            JoinRateLimiter rateLimiter) {
        this.random = random;
        this.quorumId = quorumId;
        this.issuer = issuer;
        this.memberAuthority = memberAuthority;
        this.serverTrust = serverTrust;
        this.attestor = attestor;
        this.endpoints = endpoints;
        this.rateLimiter = rateLimiter;
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.before(JoinRequest.class, this::join);
        rpcs.before(RenewCertificateRequest.class, this::renew);
    }

    private PreprocessedRequest join(JoinRequest request, Principal principal) {
        if (!principal.caller().credential().getMethod().equals(Caller.JOIN_METHOD)) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "joining requires a join token, but " + principal.name()
                            + " authenticated with another kind of credential",
                    "Send a join token (prefix mkj_) as the bearer token. To create one, run: omnirelay mesh bootstrap"
                            + " issue-token --role ROLE");
        }
        if (!request.getSerial().isEmpty()
                || !request.getPublicKeySha256().isEmpty()
                || request.getAttestedCount() > 0) {
            throw serverFieldsSet();
        }
        String spiffeId = SpiffePaths.expand(quorumId, request.getSpiffeId());
        Optional<String> member = SpiffePaths.memberOf(quorumId, spiffeId);
        // A joining member must not use the id of a current member.
        member.ifPresent(memberAuthority::requireNew);
        Issuer.SigningKey signingKey = member.isPresent() ? memberAuthority.signingKey() : issuer.signingKey();
        rateLimiter.acquire();
        SigningRequest signingRequest = parse(request.getCertificateRequest());
        Map<String, String> attestedFacts = attestor.attest(
                request, signingRequest, principal.caller().credential().getId());
        JoinRequest preparedRequest = request.toBuilder()
                .setSpiffeId(spiffeId)
                .setSerial(newSerial())
                .setPublicKeySha256(ByteString.copyFrom(signingRequest.publicKeySha256()))
                .putAllAttested(attestedFacts)
                // These fields have been verified. Clearing them makes a retry with a new signature an identical
                // request.
                .clearCertificateRequest()
                .setAttestation(Attestation.getDefaultInstance())
                .build();
        return new PreprocessedRequest(
                preparedRequest,
                response ->
                        signCertificate((JoinResponse) response, member.isPresent(), null, signingKey, signingRequest));
    }

    private PreprocessedRequest renew(RenewCertificateRequest request, Principal principal) {
        if (!principal.caller().credential().getMethod().equals(Caller.MTLS_METHOD)) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "renewal requires a client certificate, but " + principal.name()
                            + " authenticated with another kind of credential",
                    "Present the certificate to be renewed over mTLS, and send no bearer token.");
        }
        if (SpiffePaths.memberOf(quorumId, principal.name()).isPresent()) {
            // Members renew on the internal node port. A certificate with a member's name that arrives on a client port
            // cannot come from the member CA.
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    principal.name()
                            + " identifies a quorum member, whose certificate cannot be renewed through the client API",
                    "Members renew their certificates automatically. Use a workload certificate for this call.");
        }
        if (!request.getServerCertificate().isEmpty()) {
            throw serverFieldsSet();
        }
        // A workload that joined in another region keeps that region's trust domain.
        String trustDomain = SpiffePaths.trustDomain(principal.name());
        Credential presentedCredential = principal.caller().credential();
        // The credential's id is normally the certificate's serial. If the certificate's record was lost in a recovery,
        // the id names its predecessor, and presentedSerial holds the real serial.
        String serial = presentedCredential.getPresentedSerial().isEmpty()
                ? presentedCredential.getId()
                : presentedCredential.getPresentedSerial();
        return renew(request, trustDomain, serial, null, issuer.signingKey());
    }

    /**
     * Prepares the renewal for a member that has authenticated on the node port.
     *
     * @param node the member that the certificate names
     * @param presentedCertificate the member's current certificate
     */
    PreprocessedRequest renewMember(
            RenewCertificateRequest request, NodeId node, X509Certificate presentedCertificate) {
        // A founding member's initial certificate did not come from a join, so the registry has no record of it. The
        // renewal request must carry that record.
        Optional<WorkloadCertificate> initialRecord = FirstCertificates.toRecord(node, presentedCertificate);
        if (initialRecord.isPresent()) {
            memberAuthority.requireMember(node.value());
        }
        PreprocessedRequest preparedRequest = renew(
                request,
                quorumId,
                presentedCertificate.getSerialNumber().toString(16),
                presentedCertificate,
                memberAuthority.signingKey());
        RenewCertificateRequest.Builder fullRequest = ((RenewCertificateRequest) preparedRequest.request())
                .toBuilder().clearServerCertificate().addAllAddedHosts(addedHosts(request, presentedCertificate));
        initialRecord.ifPresent(fullRequest::setFirstCertificate);
        return new PreprocessedRequest(fullRequest.build(), preparedRequest.completion());
    }

    /**
     * Returns the host names that the member's client-port certificate has beyond those of its member certificate. They
     * are accepted only from a trusted certificate with the same SPIFFE id, so that a member cannot choose its own
     * names.
     */
    private List<String> addedHosts(RenewCertificateRequest request, X509Certificate presentedCertificate) {
        if (request.getServerCertificate().isEmpty()) {
            return List.of();
        }
        X509Certificate clientPortCertificate;
        try {
            clientPortCertificate = Pem.certificate(request.getServerCertificate());
        } catch (CertificateException e) {
            throw RegistryException.invalidField(
                    "serverCertificate",
                    "serverCertificate is not a valid X.509 certificate",
                    "Send the certificate in PEM format.");
        }
        PeerIdentity member = PeerIdentity.of(presentedCertificate);
        PeerIdentity server = PeerIdentity.of(clientPortCertificate);
        return serverTrust.trusts(clientPortCertificate) && server.spiffeId().equals(member.spiffeId())
                ? server.hosts().stream()
                        .filter(host -> !member.hosts().contains(host))
                        .toList()
                : List.of();
    }

    /**
     * Prepares a renewal.
     *
     * @param memberCertificate the member's current certificate, or null for a workload
     */
    private PreprocessedRequest renew(
            RenewCertificateRequest request,
            String trustDomain,
            String serial,
            @Nullable X509Certificate memberCertificate,
            Issuer.SigningKey signingKey) {
        if (!request.getSerial().isEmpty()
                || !request.getPublicKeySha256().isEmpty()
                || request.hasFirstCertificate()
                || request.getAddedHostsCount() > 0) {
            throw serverFieldsSet();
        }
        rateLimiter.acquire();
        SigningRequest signingRequest = parse(request.getCertificateRequest());
        byte[] message = PossessionProof.ofRenewal(
                trustDomain, serial, HexFormat.of().formatHex(signingRequest.publicKeySha256()));
        if (!signingRequest.signed(message, request.getSignature().toByteArray())) {
            throw BootstrapErrors.invalidProof("signature", "certificate");
        }
        RenewCertificateRequest preparedRequest = request.toBuilder()
                .setSerial(newSerial())
                .setPublicKeySha256(ByteString.copyFrom(signingRequest.publicKeySha256()))
                .clearCertificateRequest()
                .clearSignature()
                .build();
        return new PreprocessedRequest(
                preparedRequest,
                response -> signCertificate(
                        (JoinResponse) response,
                        memberCertificate != null,
                        memberCertificate,
                        signingKey,
                        signingRequest));
    }

    private static SigningRequest parse(String pem) {
        if (pem.length() > CERTIFICATE_REQUEST_BYTES_MAX) {
            throw new RegistryException(RegistryException.detail(
                            ErrorCode.LIMIT_EXCEEDED,
                            "certificateRequest has " + pem.length() + " characters, but the limit is "
                                    + CERTIFICATE_REQUEST_BYTES_MAX,
                            "Remove optional content from the certificate request. Only its key is used.")
                    .setField("certificateRequest")
                    .build());
        }
        try {
            return SigningRequest.parse(pem);
        } catch (GeneralSecurityException e) {
            throw RegistryException.invalidField(
                    "certificateRequest",
                    String.valueOf(e.getMessage()),
                    "Send a PKCS #10 request in PEM format, with an EC key on P-256 or P-384, or an RSA key of 2048 to"
                            + " 4096 bits.");
        }
    }

    /** Generates a random serial number that is positive and has a fixed number of digits. */
    private String newSerial() {
        byte[] bytes = new byte[SERIAL_BYTES];
        random.nextBytes(bytes);
        bytes[0] = (byte) (0x40 | (bytes[0] & 0x3F));
        return HexFormat.of().formatHex(bytes);
    }

    /**
     * Signs the certificate that the state machine has recorded, and adds it to the response. A dry run gets none,
     * because only what is in the Raft log may be signed.
     *
     * @param member true for a member's certificate, false for a workload's
     * @param previousCertificate the member certificate that is being renewed, or null
     */
    private JoinResponse signCertificate(
            JoinResponse response,
            boolean member,
            @Nullable X509Certificate previousCertificate,
            Issuer.SigningKey signingKey,
            SigningRequest signingRequest) {
        WorkloadCertificate record = response.getCertificate();
        if (response.getResult().getDryRun()) {
            return response;
        }
        if (!record.getPublicKeySha256().equals(ByteString.copyFrom(signingRequest.publicKeySha256()))) {
            throw new IllegalStateException("certificate " + record.getSerial() + " was issued for another key");
        }
        if (record.hasMember() != member) {
            throw new IllegalStateException("certificate " + record.getSerial() + " must be signed by the other CA");
        }
        JoinResponse.Builder signedResponse = response.toBuilder()
                .setCertificateChain(signingKey.sign(signingRequest.publicKey(), record, previousCertificate))
                .setServerTrust(serverTrust.anchorPem())
                .setRenewAt(renewAt(record))
                .addAllEndpoints(endpoints.get())
                .setQuorumId(member ? quorumId : SpiffePaths.trustDomain(record.getSpiffeId()));
        return member
                ? signedResponse.setAdmission(memberAuthority.admission()).build()
                : signedResponse.setWorkloadTrust(issuer.trustPem(signingKey)).build();
    }

    private Timestamp renewAt(WorkloadCertificate record) {
        long issuedAtMs = Times.unixMs(record.getIssuedAt());
        long lifetime = Times.unixMs(record.getExpiresAt()) - issuedAtMs;
        return Times.timestamp(
                issuedAtMs + (long) (lifetime * (RENEW_FRACTION_MIN + RENEW_FRACTION_JITTER * random.nextDouble())));
    }

    private static RegistryException serverFieldsSet() {
        return RegistryException.invalidField(
                "serial",
                "the request sets fields that only the registry may set",
                "Omit serial, publicKeySha256, attested, firstCertificate, serverCertificate and addedHosts.");
    }
}
