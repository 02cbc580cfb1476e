package io.omnirelay.cli.mesh.certificates;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.ListCertificatesRequest;
import io.meshkit.v1.RevokeCertificatesRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RevocationReach.Target;
import io.omnirelay.cli.output.Format;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh bootstrap revoke-certificate}: after a confirmation, revokes workload certificates that the
 * registry issued, selected by serial number, by SPIFFE id, or by the batch of join tokens that they were issued for.
 */
@Command(
        name = "revoke-certificate",
        description = {
            "Revokes certificates immediately on every node: by serial number, SPIFFE id, or batch of join tokens.",
            "Later calls with them are refused, and open watches are closed. This cannot be undone."
        },
        footer = {
            "",
            "To get a new certificate, the workload must join with a token for exactly its SPIFFE id.",
            "With --batch, the batch's join tokens are also revoked, and no more can be issued in it.",
            "The registry cannot revoke certificates that it did not issue; revoke the bindings of their"
                    + " SPIFFE id instead."
        })
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class RevokeCertificateCommand implements Callable<Integer> {
    @ParentCommand
    BootstrapCommand bootstrap;

    @Parameters(
            paramLabel = "SERIAL",
            arity = "0..1",
            description = "Serial number in hexadecimal, as listed by the certificates command.")
    @Nullable
    String serial;

    @Option(
            names = "--spiffe-id",
            paramLabel = "ID",
            description = "Revoke all current certificates of this SPIFFE id, in full or as a path.")
    @Nullable
    String spiffeId;

    @Option(
            names = "--batch",
            paramLabel = "ID",
            description = "Revoke all certificates issued with tokens of this batch.")
    @Nullable
    String batch;

    @Option(names = "--allow-lockout", description = "Proceed even if no administrator would remain.")
    boolean allowLockout;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() {
        RevokeCertificatesRequest request =
                buildRequest().toBuilder().setAllowLockout(allowLockout).build();
        MeshCommand mesh = bootstrap.mesh;
        if (serial == null) {
            BulkChange.countAndAnnounce(mesh, this::countAffected);
        }
        flags.confirm("revoke", targetName(), mesh.streams());
        return mesh.revokeCredentials(
                BootstrapServiceGrpc.getRevokeCertificatesMethod(), request, flags, (response, reach) -> {
                    if (batch != null && mesh.global().format() == Format.TABLE) {
                        mesh.streams().out().println("join tokens of the batch: " + response.getTokensRevoked());
                    }
                    if (batch != null) {
                        reach.warn(Target.JOIN_TOKENS, "bootstrap revoke-certificate --batch", batch);
                    } else if (spiffeId != null) {
                        // In another region, the path alone would select that region's own workload.
                        String fullId = response.getRevocation().getSpiffeId();
                        reach.warn(Target.MATCHING_CREDENTIALS, "bootstrap revoke-certificate --spiffe-id", fullId);
                    } else {
                        reach.warn(Target.ONE_CREDENTIAL, "bootstrap revoke-certificate", targetName());
                    }
                });
    }

    private String countAffected(Session session) {
        // The list filters only by a full SPIFFE id, so a path needs a search.
        ListCertificatesRequest request = ListCertificatesRequest.newBuilder()
                .setBatchId(Texts.orEmpty(batch))
                .setSearch(Texts.orEmpty(spiffeId))
                .build();
        long count = session.client()
                .bootstrap()
                .certificates(request)
                .filter(certificate -> spiffeId == null
                        || certificate.getSpiffeId().matches("(spiffe://[^/]+/?)?" + Pattern.quote(spiffeId)))
                .filter(certificate -> !certificate.hasRevokedAt()
                        && Timestamps.toMillis(certificate.getExpiresAt())
                                > session.clock().nowMs())
                .count();
        String certificates = BulkChange.count(count, "certificate");
        return batch == null
                ? certificates + " of " + spiffeId
                : certificates + " and " + BootstrapCommand.countJoinTokens(session, batch) + " of the batch " + batch;
    }

    private RevokeCertificatesRequest buildRequest() {
        RevokeCertificatesRequest.Builder request = RevokeCertificatesRequest.newBuilder();
        int selectorCount = 0;
        if (serial != null) {
            request.setSerial(serial);
            selectorCount++;
        }
        if (spiffeId != null) {
            request.setSpiffeId(spiffeId);
            selectorCount++;
        }
        if (batch != null) {
            request.setBatchId(batch);
            selectorCount++;
        }
        if (selectorCount != 1) {
            throw RegistryException.invalid(
                    "exactly one of a serial number, --spiffe-id and --batch is required",
                    "To list the certificates, run: omnirelay mesh bootstrap certificates");
        }
        return request.build();
    }

    private String targetName() {
        return serial != null ? serial : spiffeId != null ? spiffeId : Texts.orEmpty(batch);
    }
}
