package io.meshkit.server;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.JoinTicket;
import io.meshkit.client.JoinedIdentity;
import io.meshkit.client.Joiner;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.testing.Await;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.ShareCredentialsRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two regions with real ports and TLS, and the means to issue and try credentials in them. */
@Timeout(180)
abstract class TwoRegions {
    static final MutationOptions WHY = MutationOptions.newBuilder()
            .setReason("test")
            .setChangeTicket("T-1")
            .build();

    @TempDir
    Path directory;

    MemoryRegion eu;
    MemoryRegion us;

    @BeforeEach
    void start() throws Exception {
        eu = new MemoryRegion(directory, "eu");
        us = new MemoryRegion(directory, "us");
        eu.trust(us);
        us.trust(eu);
        eu.start();
        us.start();
        us.follow(eu);
        grant(Binding.newBuilder().setPrincipal("billing"));
        grant(Binding.newBuilder().setGroup(id("*")));
        Await.every(20).until(() -> us.row().getPosition().equals(eu.row().getPosition()));
    }

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    void grant(Binding.Builder binding) {
        eu.client
                .access()
                .grant(GrantAccessRequest.newBuilder()
                        .setBinding(binding.setRole("mesh.read"))
                        .build());
    }

    void share(boolean on) {
        eu.client
                .replication()
                .shareCredentials(
                        ShareCredentialsRequest.newBuilder().setOff(!on).build());
    }

    String id(String name) {
        return "spiffe://" + eu.files.clusterId() + "/workload/gateway/" + name;
    }

    static IssueTokenResponse token(MemoryRegion region) {
        return region.client
                .access()
                .issueToken(
                        IssueTokenRequest.newBuilder().setPrincipal("billing").build());
    }

    Path join(String name) throws IOException {
        String ticket = eu.client
                .bootstrap()
                .issueToken(IssueJoinTokenRequest.newBuilder()
                        .setRole("gateway")
                        .setSpiffeId(id(name))
                        .build())
                .getSecret();
        Path files = directory.resolve(name);
        new Joiner(List.of(eu.endpoint()))
                .join(JoinTicket.parse(ticket), new Joiner.Wish(id(name), null, Map.of()))
                .writeTo(files);
        return files;
    }

    static PromoteRegionRequest.Builder promotion(boolean force) {
        return PromoteRegionRequest.newBuilder().setOptions(WHY).setRegion("us").setForce(force);
    }

    static PreflightCheck preflight(MemoryRegion asked, boolean force) {
        return asked.client
                .replication()
                .promote(promotion(force)
                        .setOptions(WHY.toBuilder().setDryRun(true))
                        .build())
                .getChecksList()
                .getLast();
    }

    static MeshKitClientBuilder caller(MemoryRegion region, Path workload) {
        return region.caller()
                .clientCertificate(
                        workload.resolve(JoinedIdentity.CERTIFICATE_FILE), workload.resolve(JoinedIdentity.KEY_FILE));
    }

    static boolean accepts(MemoryRegion region, IssueTokenResponse token) {
        return accepts(region.caller().bearerToken(token::getSecret));
    }

    static boolean accepts(MemoryRegion region, Path workload) {
        return accepts(caller(region, workload));
    }

    static boolean accepts(MeshKitClientBuilder caller) {
        try (MeshKitClient client = caller.build()) {
            client.clusters().get("eu");
            return true;
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.UNAUTHENTICATED) {
                throw e;
            }
            return false;
        }
    }
}
