package io.meshkit.domain.replication;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.access.TokenKind.TOKEN;
import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;

import com.google.protobuf.Message;
import io.meshkit.domain.access.RevokedTokens;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.bootstrap.ReplicatedCertificates;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.CopyCredentialsRequest;
import io.meshkit.v1.DropCredentialCopiesRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ShareCredentialsRequest;
import io.meshkit.v1.SharedCredentials;
import io.meshkit.v1.SharedCredentials.Authority;
import io.meshkit.v1.SharedCredentials.RetiredAuthorities;
import io.meshkit.v1.WorkloadCertificate;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Handles the commands that share bearer tokens and workload certificates between regions (registry clusters that
 * replicate with each other): turn sharing on or off, merge a page of another region's credentials into local copies,
 * and remove the copies after sharing was turned off.
 *
 * <p>Every region copies from every other one, and a merge only adds information: a credential is valid once any region
 * has issued it, until any region has revoked it. The result therefore does not depend on the order of merges or on
 * which region is the primary, and a region can revoke while it is cut off.
 */
public final class CredentialCopies {
    /** The key of the row that exists while there may be copies. It holds the other regions' workload CAs. */
    private static final String STATE_ROW_KEY = "shared-credentials";
    /** The most stored CA certificates: enough for nine regions that each replace their CA several times. */
    private static final int AUTHORITIES_MAX = 64;

    private CredentialCopies() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                ReplicationCommandHandler.withoutValidation(
                        ShareCredentialsRequest.getDefaultInstance(), CredentialCopies::share),
                ReplicationCommandHandler.withoutValidation(
                        CopyCredentialsRequest.getDefaultInstance(), CredentialCopies::copy),
                ReplicationCommandHandler.withoutValidation(
                        DropCredentialCopiesRequest.getDefaultInstance(), (context, request) -> drop(context)));
    }

    public static boolean areShared(StoreView view) {
        return Topology.of(view).record().getCredentialsShared();
    }

    /** Returns true if this region may hold copies. */
    public static boolean mayHaveCopies(StoreView view) {
        return view.get(Tables.META, stateRowKey()) != null;
    }

    /** Records that there may be copies. A backup contains the copies, but not the row that says so. */
    static void markMayHaveCopies(CommandContext context) {
        if (!mayHaveCopies(context.view())) {
            context.putMeta(stateRowKey(), SharedCredentials.getDefaultInstance());
        }
    }

    /** Returns the workload CAs of other regions, oldest first, and which of them are retired. */
    public static SharedCredentials authorities(StoreView view) {
        byte[] row = view.get(Tables.META, stateRowKey());
        return row == null ? SharedCredentials.getDefaultInstance() : Bytes.parse(SharedCredentials.parser(), row);
    }

    /** Returns the entries of another region's page that are new to this region. */
    public static SharedCredentials newEntries(StoreView view, SharedCredentials page, long nowMs) {
        SharedCredentials.Builder newEntries = SharedCredentials.newBuilder();
        page.getRevokedTokensList().stream()
                .filter(entry -> entry.getExpiresAtMs() > nowMs && !RevokedTokens.contains(view, entry.getId()))
                .forEach(newEntries::addRevokedTokens);
        int featureLevel = FeatureLevel.of(StateRows.read(view));
        boolean supportsRenewal = featureLevel >= FeatureLevel.RENEWABLE_TOKENS;
        page.getTokensList().stream()
                .map(entry -> supportsRenewal
                        ? entry
                        : entry.toBuilder().clearRenewalPeriod().build())
                .filter(entry -> isNew(view, entry.getToken(), nowMs) || mergeRenewal(view, entry, nowMs) != null)
                .forEach(newEntries::addTokens);
        page.getRevokedBatchesList().stream()
                .filter(entry ->
                        Times.unixMs(entry.getExpiresAt()) > nowMs && ReplicatedCertificates.isNew(view, entry))
                .forEach(newEntries::addRevokedBatches);
        page.getCertificatesList().stream()
                .filter(entry -> isNew(view, entry, nowMs))
                .forEach(newEntries::addCertificates);
        SharedCredentials stored = authorities(view);
        newEntries.addAllAuthorities(
                newAuthorities(view, page.getAuthoritiesList(), stored.getAuthoritiesList(), Authority::getQuorumId));
        if (featureLevel >= FeatureLevel.SHARED_RETIREMENTS) {
            newEntries.addAllRetiredAuthorities(newAuthorities(
                    view,
                    page.getRetiredAuthoritiesList(),
                    stored.getRetiredAuthoritiesList(),
                    RetiredAuthorities::getQuorumId));
        }
        return newEntries.build();
    }

    private static <T> List<T> newAuthorities(
            StoreView view, List<T> offered, List<T> stored, Function<T, String> quorumId) {
        return offered.stream()
                .filter(entry -> isForeign(view, quorumId.apply(entry)) && !stored.contains(entry))
                .distinct()
                .limit(Math.max(0, AUTHORITIES_MAX - stored.size()))
                .toList();
    }

    private static boolean isNew(StoreView view, AccessToken token, long nowMs) {
        return Times.unixMs(token.getExpiresAt()) > nowMs
                && isForeign(view, token.getIssuedByQuorum())
                && !TOKEN.exists(view, TOKEN.ref(token.getId()))
                && !RevokedTokens.contains(view, token.getId())
                && !TokenKind.precedesEndOfAccess(view, token);
    }

    /** Merges a remote renewal into the local token: the later expiry and longer period win. Null if unchanged. */
    private static @Nullable AccessToken mergeRenewal(StoreView view, SharedCredentials.Token remoteToken, long nowMs) {
        AccessToken localToken = remoteToken.hasRenewalPeriod()
                ? TOKEN.get(view, TOKEN.ref(remoteToken.getToken().getId()))
                : null;
        // Only tokens that expire are shared between regions.
        if (localToken == null || !CredentialPages.isShareable(localToken)) {
            return null;
        }
        long periodMs = Math.max(Times.ms(localToken.getRenewalPeriod()), Times.ms(remoteToken.getRenewalPeriod()));
        AccessToken.Builder mergedToken = localToken.toBuilder().setRenewalPeriod(Times.duration(periodMs));
        long expiresAtMs = Times.unixMs(remoteToken.getToken().getExpiresAt());
        // Ignore an expiry more than two periods ahead: it comes from a wrong clock in the other region.
        if (expiresAtMs > Times.unixMs(localToken.getExpiresAt()) && expiresAtMs <= nowMs + 2 * periodMs) {
            mergedToken.setExpiresAt(remoteToken.getToken().getExpiresAt());
        }
        return mergedToken.build().equals(localToken) ? null : mergedToken.build();
    }

    private static boolean isNew(StoreView view, WorkloadCertificate certificate, long nowMs) {
        // Certificates of Raft members are never shared. One that this region issued is merged only if it is still
        // stored here.
        return Times.unixMs(certificate.getExpiresAt()) > nowMs
                && !certificate.hasMember()
                && (isForeign(view, certificate.getIssuedByQuorum())
                        || CERTIFICATE.exists(view, CERTIFICATE.ref(certificate.getSerial())))
                && ReplicatedCertificates.isNew(view, certificate);
    }

    /**
     * Returns true if the id names another region's cluster (quorum). Credentials that this region issued are not
     * imported, because that would bring back those that it has deleted.
     */
    private static boolean isForeign(StoreView view, String quorumId) {
        // hasKey compares the id with this quorum's own, which is stored together with its signing key.
        return !quorumId.isEmpty() && !PositionTokens.hasKey(view, quorumId);
    }

    private static @Nullable ErrorDetail share(CommandContext context, ShareCredentialsRequest request) {
        ErrorDetail error = ReplicationCommandHandler.checkPrimary(context);
        if (error != null) {
            return error;
        }
        Replication record = Topology.of(context.view()).record();
        if (!request.getOff() && !BINDING.isReplicatedByDefault(record.getScope())) {
            return Errors.precondition(
                    "cannot share credentials: role bindings are not replicated, so a shared credential would have no"
                            + " rights in other regions",
                    "Remove the follower regions, and run 'omnirelay mesh replication leave' in every region. Then set"
                            + " up replication again, with binding included in --kind.");
        }
        // Sharing grants or revokes access, so the operator's policies for those RPCs apply too.
        context.applyPoliciesOf(request.getOff() ? "RevokeAccess" : "GrantAccess");
        RegionRecords.put(context, record.toBuilder().setCredentialsShared(!request.getOff()));
        return null;
    }

    private static @Nullable ErrorDetail copy(CommandContext context, CopyCredentialsRequest request) {
        StoreView view = context.view();
        if (!areShared(view)) {
            return Errors.precondition(
                    "credentials are not shared between regions",
                    "To share them, run: omnirelay mesh replication share-credentials");
        }
        SharedCredentials newEntries = newEntries(view, request.getCredentials(), context.timeMs());
        for (SharedCredentials.RevokedToken revokedToken : newEntries.getRevokedTokensList()) {
            AccessToken token = TOKEN.get(view, TOKEN.ref(revokedToken.getId()));
            if (token != null && CredentialPages.isShareable(token)) {
                RevokedTokens.put(context, token, revokedToken.getExpiresAtMs());
                context.remove(TOKEN.refOf(token), token);
            } else {
                RevokedTokens.put(context, revokedToken.getId(), revokedToken.getExpiresAtMs());
            }
        }
        newEntries.getTokensList().forEach(entry -> copy(context, entry));
        newEntries.getRevokedBatchesList().forEach(entry -> ReplicatedCertificates.merge(context, entry));
        newEntries.getCertificatesList().forEach(entry -> ReplicatedCertificates.merge(context, entry));
        context.putMeta(
                stateRowKey(),
                authorities(view).toBuilder()
                        .addAllAuthorities(newEntries.getAuthoritiesList())
                        .addAllRetiredAuthorities(newEntries.getRetiredAuthoritiesList())
                        .build());
        if (newEntries.getAuthoritiesCount() + newEntries.getRetiredAuthoritiesCount() > 0) {
            // The CAs are not stored as records, so adding one would otherwise create no revision and no audit entry.
            context.forceAuditEntry();
        }
        return null;
    }

    private static void copy(CommandContext context, SharedCredentials.Token remoteToken) {
        StoreView view = context.view();
        RecordRef<AccessToken> ref = TOKEN.refOf(remoteToken.getToken());
        AccessToken renewedToken = mergeRenewal(view, remoteToken, context.timeMs());
        if (isNew(view, remoteToken.getToken(), context.timeMs())) {
            AccessToken.Builder token = remoteToken.getToken().toBuilder();
            if (remoteToken.hasRenewalPeriod()) {
                token.setRenewalPeriod(remoteToken.getRenewalPeriod());
            }
            context.create(ref, token.build());
            TokenKind.putSecretHash(context, ref.name(), remoteToken.getSecretSha256());
        } else if (renewedToken != null && !context.hasChanged(ref)) {
            context.change(ref, Objects.requireNonNull(TOKEN.get(view, ref)), renewedToken);
        }
    }

    /** Removes the next batch of copies. Revocations stay, so that sharing again does not undo them. */
    private static @Nullable ErrorDetail drop(CommandContext context) {
        if (areShared(context.view())) {
            return Errors.precondition(
                    "the credentials of other regions were not removed, because sharing was enabled again",
                    "No action is needed.");
        }
        int droppedCount = drop(context, TOKEN, AccessToken::getIssuedByQuorum)
                + drop(context, CERTIFICATE, WorkloadCertificate::getIssuedByQuorum);
        if (droppedCount == 0) {
            // No copies remain, so delete the state row.
            context.deleteMeta(stateRowKey());
        }
        return null;
    }

    private static <T extends Message> int drop(
            CommandContext context, RecordKind<T> kind, Function<T, String> issuer) {
        List<T> copies =
                findFirst(context.view(), kind, entry -> !issuer.apply(entry).isEmpty(), CredentialPages.ENTRIES_MAX);
        copies.forEach(copy -> context.remove(kind.refOf(copy), copy));
        return copies.size();
    }

    /** Returns the first records of the kind that meet the condition. */
    static <T extends Message> List<T> findFirst(
            StoreView view, RecordKind<T> kind, Predicate<T> condition, int limit) {
        List<T> matches = new ArrayList<>();
        byte[] prefix = {(byte) kind.tag()};
        try (Cursor rows = view.scan(Tables.RECORDS, prefix, Keys.prefixEnd(prefix))) {
            while (matches.size() < limit && rows.next()) {
                T record = Bytes.parse(kind.parser(), rows.value());
                if (condition.test(record)) {
                    matches.add(record);
                }
            }
        }
        return matches;
    }

    private static byte[] stateRowKey() {
        return STATE_ROW_KEY.getBytes(StandardCharsets.US_ASCII);
    }
}
