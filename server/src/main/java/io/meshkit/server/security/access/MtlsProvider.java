package io.meshkit.server.security.access;

import com.google.common.collect.MapMaker;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.v1.Credential;
import io.omnirelay.pki.PeerIdentity;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates callers by a client certificate that the TLS handshake has verified. The principal is the certificate's
 * SPIFFE id, and each prefix of its path is a group: {@code spiffe://mesh/workload/gateway/7} is in
 * {@code spiffe://mesh/*}, {@code spiffe://mesh/workload/*} and {@code spiffe://mesh/workload/gateway/*}.
 */
public final class MtlsProvider implements AuthenticationProvider {
    private final @Nullable IssuedCertificates issuedCertificates;
    private final InstantSource clock;

    /**
     * Caches the caller for each certificate while a connection references it. Validity is still checked on every call.
     */
    private final Map<X509Certificate, Caller> callers =
            new MapMaker().weakKeys().makeMap();

    /**
     * @param issuedCertificates checks that the registry has a record of the certificate; if null, any certificate signed by a CA
     *     in {@code tls.client.ca} is accepted
     */
    public MtlsProvider(@Nullable IssuedCertificates issuedCertificates, InstantSource clock) {
        this.issuedCertificates = issuedCertificates;
        this.clock = clock;
    }

    @Override
    public Optional<Caller> authenticate(PresentedCredentials credentials) throws RefusedException {
        PeerIdentity certificate = credentials.certificate();
        if (certificate == null) {
            return Optional.empty();
        }
        Optional<String> validityError = credentials.validityError(clock.instant());
        if (validityError.isPresent()) {
            throw new RefusedException(
                    validityError.get(),
                    "If the node's time is wrong, correct its clock. Otherwise reconnect with a certificate that is"
                            + " valid now. A workload whose certificate has expired must join again with a join"
                            + " token.");
        }
        String id = certificate
                .spiffeId()
                .orElseThrow(() -> new RefusedException(
                        "the client certificate must contain exactly one SPIFFE id",
                        "Use a certificate with one spiffe:// URI among its subject alternative names."));
        Caller caller =
                callers.computeIfAbsent(certificate.certificate(), clientCertificate -> caller(id, clientCertificate));
        if (issuedCertificates == null) {
            return Optional.of(caller);
        }
        String serial = issuedCertificates
                .acceptedSerial(certificate.certificate(), id)
                .orElseThrow(() -> new RefusedException(
                        "the registry has not issued this certificate to " + id,
                        "Get a new certificate with a join token. Either a disaster recovery lost the record of"
                                + " the presented certificate, or it was signed outside the registry with the"
                                + " workload CA's key."));
        // The serial numbers differ if a disaster recovery lost this certificate's record. The caller is then
        // identified by the certificate that this one renewed.
        Credential credential = caller.credential();
        return Optional.of(
                serial.equals(credential.getId())
                        ? caller
                        : new Caller(
                                id,
                                credential.toBuilder()
                                        .setId(serial)
                                        .setPresentedSerial(credential.getId())
                                        .build()));
    }

    private static Caller caller(String id, X509Certificate certificate) {
        return new Caller(
                id,
                Credential.newBuilder()
                        .setMethod(Caller.MTLS_METHOD)
                        .setId(certificate.getSerialNumber().toString(16))
                        .addAllGroups(Spiffe.groups(id))
                        .setIssuedAtMs(certificate.getNotBefore().getTime())
                        .setExpiresAtMs(certificate.getNotAfter().getTime())
                        .build());
    }
}
