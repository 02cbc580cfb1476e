package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.IssuingPolicyKind.ISSUING_POLICY;
import static io.meshkit.domain.bootstrap.JoinTokenKind.JOIN_TOKEN;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.Pagination;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetCertificateRequest;
import io.meshkit.v1.GetCertificateResponse;
import io.meshkit.v1.GetIssuingPolicyRequest;
import io.meshkit.v1.GetIssuingPolicyResponse;
import io.meshkit.v1.GetJoinTokenRequest;
import io.meshkit.v1.GetJoinTokenResponse;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.ListCertificatesRequest;
import io.meshkit.v1.ListCertificatesResponse;
import io.meshkit.v1.ListIssuingPoliciesRequest;
import io.meshkit.v1.ListIssuingPoliciesResponse;
import io.meshkit.v1.ListJoinTokensRequest;
import io.meshkit.v1.ListJoinTokensResponse;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.WorkloadCertificate;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves the Get and List RPCs for join tokens (secrets that are exchanged for a certificate), issuing policies and
 * issued certificates. Revocations are stored separately, so a certificate's {@code revokedAt} is filled in when it is
 * read. No response contains the hash of a secret.
 */
public final class BootstrapQueries {
    private BootstrapQueries() {}

    static List<QueryHandler<?>> joinTokenQueries() {
        return List.of(
                RecordLookup.byId(
                        JOIN_TOKEN,
                        GetJoinTokenRequest.getDefaultInstance(),
                        "id",
                        GetJoinTokenResponse.getDefaultInstance()),
                new QueryHandler<>(ListJoinTokensRequest.getDefaultInstance(), BootstrapQueries::listJoinTokens));
    }

    static List<QueryHandler<?>> issuingPolicyQueries() {
        return List.of(
                RecordLookup.byId(
                        ISSUING_POLICY,
                        GetIssuingPolicyRequest.getDefaultInstance(),
                        "name",
                        GetIssuingPolicyResponse.getDefaultInstance()),
                new QueryHandler<>(ListIssuingPoliciesRequest.getDefaultInstance(), BootstrapQueries::listPolicies));
    }

    static List<QueryHandler<?>> certificateQueries() {
        return List.of(
                new QueryHandler<>(GetCertificateRequest.getDefaultInstance(), BootstrapQueries::getCertificate),
                new QueryHandler<>(ListCertificatesRequest.getDefaultInstance(), BootstrapQueries::listCertificates));
    }

    private static QueryResult listJoinTokens(StoreView view, ListJoinTokensRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        Predicate<JoinToken> filter = token -> Filters.equal(request.getRole(), token.getRole())
                && Filters.equal(request.getBatchId(), token.getBatchId())
                && (Filters.containsIgnoringCase(search, token.getId())
                        || Filters.containsIgnoringCase(search, token.getSpiffeId()));
        return RecordList.of(JOIN_TOKEN, filter)
                .respond(view, request, request.getPage(), ListJoinTokensResponse.newBuilder(), check);
    }

    private static QueryResult listPolicies(StoreView view, ListIssuingPoliciesRequest request, Check check) {
        return RecordList.of(ISSUING_POLICY, Filters.all())
                .respond(view, request, request.getPage(), ListIssuingPoliciesResponse.newBuilder(), check);
    }

    private static QueryResult getCertificate(StoreView view, GetCertificateRequest request, Check check) {
        check.id("serial", request.getSerial());
        return RecordLookup.respond(view, check, () -> CERTIFICATE.ref(request.getSerial()), certificate -> {
            Revocation revocation = REVOCATION.findRevocation(view, certificate);
            return GetCertificateResponse.newBuilder()
                    .setCertificate(withRevokedAt(certificate, revocation))
                    .setEtag(Etags.etagOf(revocation == null ? certificate.getMeta() : revocation.getMeta()))
                    .build();
        });
    }

    private static WorkloadCertificate withRevokedAt(WorkloadCertificate certificate, @Nullable Revocation revocation) {
        return revocation == null
                ? certificate
                : certificate.toBuilder()
                        .setRevokedAt(revocation.getRevokedAt())
                        .build();
    }

    private static QueryResult listCertificates(StoreView view, ListCertificatesRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        Predicate<WorkloadCertificate> filter =
                certificate -> Filters.equal(request.getSpiffeId(), certificate.getSpiffeId())
                        && Filters.equal(request.getTokenId(), certificate.getTokenId())
                        && Filters.equal(request.getBatchId(), certificate.getBatchId())
                        && (Filters.containsIgnoringCase(search, certificate.getSerial())
                                || Filters.containsIgnoringCase(search, certificate.getSpiffeId()));
        // Pages through all stored certificates. An invalid page request is recorded in check.
        Pagination pages =
                Pagination.of(view, request, request.getPage(), Range.ofRecordKind(CERTIFICATE.tag()), check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        Pagination.Page<WorkloadCertificate> page = pages.read(view, (key, value) -> {
            WorkloadCertificate certificate = Bytes.parse(WorkloadCertificate.parser(), value);
            return filter.test(certificate) ? certificate : null;
        });
        return new QueryResult.Answered(ListCertificatesResponse.newBuilder()
                .addAllCertificates(page.items().stream()
                        .map(each -> withRevokedAt(each, REVOCATION.findRevocation(view, each)))
                        .toList())
                .setNextCursor(page.nextCursor())
                .build());
    }
}
