package io.meshkit.domain.replication;

import static io.meshkit.domain.access.TokenKind.TOKEN;
import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.access.RevokedTokens;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.ListSharedCredentialsRequest;
import io.meshkit.v1.ListSharedCredentialsResponse;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.SharedCredentials;
import io.meshkit.v1.StateRow;
import io.meshkit.v1.WorkloadCertificate;
import java.util.List;
import java.util.function.Consumer;

/**
 * Builds one page of the bearer tokens, workload certificates and revocations that this region offers to other regions
 * when credential sharing is on. The other regions poll these pages and merge them, so that a credential issued in one
 * region is valid in all.
 */
public final class CredentialPages {
    /** A page becomes one command in the other region, so it is limited in entries and in bytes. */
    static final int ENTRIES_MAX = 100;

    private static final int BYTES_MAX = 64 * 1024;

    private final StoreView view;
    private final String quorumId;
    /** The polling region already has the certificates created up to this revision, so they are left out. */
    private final long listedRevision;

    private final SharedCredentials.Builder page = SharedCredentials.newBuilder();
    private int entryCount;
    private int bytes;

    private record Section(Table table, byte[] prefix, Consumer<byte[]> reader) {}

    private CredentialPages(StoreView view, String quorumId, long sinceRevision) {
        StateRow state = StateRows.read(view);
        this.view = view;
        this.quorumId = quorumId;
        // Revoking a certificate does not change its record, so an incremental list would miss the revocation. After
        // any change to access records (the access revision), all certificates are therefore listed again.
        boolean canListIncrementally =
                state.getAccessRevision() <= sinceRevision && sinceRevision <= state.getRevision();
        this.listedRevision = canListIncrementally ? sinceRevision : 0;
    }

    /**
     * Returns true if the token may be shared, which requires an expiry. Tokens without one come from a node's static
     * access file. They stay local, so that another region cannot revoke them and lock out this region's
     * administrators.
     */
    static boolean isShareable(AccessToken token) {
        return token.hasExpiresAt();
    }

    /** Returns the requested page. A page key is the number of a section followed by a row key within it. */
    public static ListSharedCredentialsResponse.Builder list(
            StoreView view, String quorumId, ListSharedCredentialsRequest request) {
        CredentialPages pages = new CredentialPages(view, quorumId, request.getSinceRevision());
        ByteString nextKey = pages.fill(request.getFromKey());
        return ListSharedCredentialsResponse.newBuilder()
                .setNextKey(nextKey)
                .setCredentials(pages.page)
                .setRevision(StateRows.read(view).getRevision());
    }

    private ByteString fill(ByteString fromKey) {
        List<Section> sections = List.of(
                new Section(Tables.META, RevokedTokens.prefix(), this::addRevokedToken),
                new Section(Tables.RECORDS, new byte[] {(byte) REVOCATION.tag()}, this::addRevocation),
                new Section(Tables.RECORDS, new byte[] {(byte) TOKEN.tag()}, this::addToken),
                new Section(Tables.RECORDS, new byte[] {(byte) CERTIFICATE.tag()}, this::addCertificate));
        int firstSection = fromKey.isEmpty() ? 0 : Byte.toUnsignedInt(fromKey.byteAt(0));
        for (int i = firstSection; i < sections.size(); i++) {
            Section section = sections.get(i);
            ByteString prefix = ByteString.copyFrom(section.prefix());
            ByteString from = i == firstSection && !fromKey.isEmpty() ? prefix.concat(fromKey.substring(1)) : prefix;
            try (Cursor rows = view.scan(section.table(), from.toByteArray(), Keys.prefixEnd(section.prefix()))) {
                while (rows.next()) {
                    if (entryCount >= ENTRIES_MAX || bytes >= BYTES_MAX) {
                        return ByteString.copyFrom(new byte[] {(byte) i})
                                .concat(ByteString.copyFrom(rows.key()).substring(prefix.size()));
                    }
                    section.reader().accept(rows.value());
                }
            }
        }
        return ByteString.EMPTY;
    }

    private void addRevokedToken(byte[] row) {
        page.addRevokedTokens(countTowardsLimits(Bytes.parse(SharedCredentials.RevokedToken.parser(), row)));
    }

    private void addRevocation(byte[] row) {
        Revocation revocation = Bytes.parse(Revocation.parser(), row);
        if (revocation.hasBatchId()) {
            page.addRevokedBatches(countTowardsLimits(revocation));
        }
    }

    private void addToken(byte[] row) {
        AccessToken token = Bytes.parse(AccessToken.parser(), row);
        ByteString secret = TokenKind.secretHash(view, token.getId());
        if (secret != null && isShareable(token)) {
            SharedCredentials.Token.Builder sharedCopy = SharedCredentials.Token.newBuilder()
                    .setToken(
                            token.toBuilder().clearRenewalPeriod().setIssuedByQuorum(issuer(token.getIssuedByQuorum())))
                    .setSecretSha256(secret);
            if (token.hasRenewalPeriod()) {
                sharedCopy.setRenewalPeriod(token.getRenewalPeriod());
            }
            page.addTokens(countTowardsLimits(sharedCopy.build()));
        }
    }

    private void addCertificate(byte[] row) {
        WorkloadCertificate certificate = Bytes.parse(WorkloadCertificate.parser(), row);
        if (certificate.hasMember() || certificate.getMeta().getCreateRevision() <= listedRevision) {
            return;
        }
        WorkloadCertificate.Builder sharedCopy =
                certificate.toBuilder().setIssuedByQuorum(issuer(certificate.getIssuedByQuorum()));
        if (certificate.hasOriginalExpiresAt()) {
            // Send the certificate's real expiry. A disaster recovery has extended the expiry in the record, to cover
            // renewals that were lost with the old data. Only this quorum can verify such renewals, and the other
            // region may run an older version.
            sharedCopy.setExpiresAt(certificate.getOriginalExpiresAt()).clearOriginalExpiresAt();
        }
        Revocation revocation = REVOCATION.findRevocation(view, certificate);
        if (revocation != null) {
            sharedCopy.setRevokedAt(revocation.getRevokedAt());
        }
        page.addCertificates(countTowardsLimits(sharedCopy.build()));
    }

    /** Returns the id of the issuing quorum. An empty stored issuer means this quorum. */
    private String issuer(String storedIssuer) {
        return storedIssuer.isEmpty() ? quorumId : storedIssuer;
    }

    private <T extends Message> T countTowardsLimits(T entry) {
        entryCount++;
        bytes += entry.getSerializedSize();
        return entry;
    }
}
