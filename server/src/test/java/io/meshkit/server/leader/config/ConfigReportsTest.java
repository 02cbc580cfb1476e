package io.meshkit.server.leader.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigReporter;
import io.meshkit.client.LiveConfig;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.SharedQuorum;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigInstance;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ConfigVersionId;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.GetConfigStatusResponse;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.ReportConfigRequest;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Reports through the SDK and a follower, with credentials that may only get and watch some documents. */
class ConfigReportsTest {
    private static TestQuorum quorum;
    private static MeshKitClient admin;

    record Settings(int port) {}

    @BeforeAll
    static void start(@SharedQuorum(nodes = 3) TestQuorum shared) throws InterruptedException {
        quorum = shared;
        admin = client(quorum.leader(), QuorumFiles.ADMIN_TOKEN);
    }

    @AfterAll
    static void stop() {
        admin.close();
    }

    private static MeshKitClient client(String node, String token) {
        return quorum.clientBuilder(token, List.of(node)).build();
    }

    private static MeshKitClient team(String principal, String... documents) throws InterruptedException {
        admin.call(
                AccessServiceGrpc.getGrantAccessMethod(),
                GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setId(principal)
                                .setPrincipal(principal)
                                .setRole("mesh.read")
                                .addAllVerbs(List.of("GetConfig", "WatchConfig"))
                                .addAllConfigs(List.of(documents)))
                        .build());
        String token = admin.call(
                        AccessServiceGrpc.getIssueTokenMethod(),
                        IssueTokenRequest.newBuilder()
                                .setPrincipal(principal)
                                .setTtl(RegistryException.millis(3_600_000))
                                .build())
                .getSecret();
        String leader = quorum.leader();
        return client(
                quorum.nodes().stream()
                        .filter(node -> !node.equals(leader))
                        .findFirst()
                        .orElseThrow(),
                token);
    }

    private static ConfigDocument put(String name, String yaml) {
        ConfigText text = ConfigText.newBuilder()
                .setFormat(ConfigFormat.CONFIG_FORMAT_YAML)
                .setContent(yaml)
                .build();
        return admin.config().put(name, text).getConfig();
    }

    private static GetConfigStatusResponse status(MeshKitClient client, String name) {
        return client.config()
                .status(GetConfigStatusRequest.newBuilder().setName(name).build());
    }

    private static GetConfigStatusResponse await(String name, Predicate<GetConfigStatusResponse> condition) {
        Await.until(() -> condition.test(status(admin, name)));
        return status(admin, name);
    }

    private static void send(MeshKitClient client, ConfigReport.Builder report) {
        client.call(
                ConfigServiceGrpc.getReportConfigMethod(),
                ReportConfigRequest.newBuilder().addReports(report).build());
    }

    private static ConfigReport.Builder report(String name) {
        return ConfigReport.newBuilder()
                .setName(name)
                .setInstance("x")
                .setApplied(ConfigVersionId.newBuilder().setRevision(1));
    }

    @Test
    void liveConfig_reportsEachVersion_untilItIsClosed() throws Exception {
        String name = "reports-live";
        put(name, "port: 1");
        try (MeshKitClient shop = team("reports-live", name)) {
            try (LiveConfig<Settings> live = shop.config().watch(name, Settings.class)) {
                await(name, status -> status.getApplied() == 1);

                put(name, "port: two");
                await(name, status -> status.getRejected() == 1);
                ConfigInstance instance = status(shop, name).getInstances(0);
                assertThat(instance.getPrincipal()).isEqualTo("reports-live");
                assertThat(instance.getApplied().getRevision()).isEqualTo(live.revision());
                assertThat(instance.getRejected().getVersion()).isEqualTo(2);
                assertThat(instance.getReason()).contains("port");

                put(name, "port: 3");
                instance = await(name, status -> status.getApplied() == 1).getInstances(0);
                assertThat(instance.hasRejected()).isFalse();
                assertThat(instance.getReason()).isEmpty();
            }
            await(name, status -> status.getInstancesCount() == 0);
        }
    }

    @Test
    void fleet_isCountedInFull_listedWithProblemsFirst_andRemovedWithItsClient() throws Exception {
        String name = "reports-fleet";
        put(name, "port: 1");
        admin.config().delete(name);
        ConfigDocument old = put(name, "port: 1");
        admin.config().delete(name);
        ConfigDocument current = put(name, "port: 2");
        try (MeshKitClient shop = team("reports-fleet", name)) {
            for (int i = 0; i < 150; i++) {
                shop.config().reporter("a-" + i).applied(current);
            }
            shop.config().reporter("y").applied(old);
            shop.config().reporter("z").rejected(current, "😀".repeat(501));

            GetConfigStatusResponse status = await(name, now -> now.getRejected() == 1);

            assertThat(List.of(status.getApplied(), status.getOutdated(), status.getOmitted()))
                    .containsExactly(150, 1, 52);
            assertThat(status.getInstancesList())
                    .extracting(ConfigInstance::getInstance)
                    .startsWith("z", "y", "a-0");
            assertThat(status.getInstances(0).getReason()).isEqualTo("😀".repeat(499) + "…");
        }
        await(name, status -> status.getInstancesCount() == 0);
    }

    @Test
    void otherTeam_neitherReportsNorReads_andSeesNoReasonOnASharedDocument() throws Exception {
        ConfigDocument own = put("reports-own", "port: 1");
        ConfigDocument shared = put("reports-shared", "port: 1");
        try (MeshKitClient shop = team("reports-shop", "reports-own*", "reports-shared");
                MeshKitClient other = team("reports-other", "reports-shared");
                ConfigReporter reporter = shop.config().reporter("x")) {
            reporter.applied(own);
            reporter.rejected(shared, "quotes the team's own document");
            await("reports-shared", status -> status.getRejected() == 1);

            send(other, report("reports-own"));

            assertThat(status(shop, "reports-own").getInstancesList())
                    .extracting(ConfigInstance::getPrincipal)
                    .containsExactly("reports-shop");
            assertThat(status(shop, "reports-shared").getInstances(0).getReason())
                    .contains("quotes");
            ConfigInstance seen = status(other, "reports-shared").getInstances(0);
            assertThat(seen.getReason()).isEmpty();
            assertThat(seen.getReasonHidden()).isTrue();
            assertFails(() -> status(other, "reports-own"), ErrorCode.FORBIDDEN);
            assertFails(() -> status(other, "reports-own-missing"), ErrorCode.FORBIDDEN);
            assertFails(() -> status(shop, "reports-own-missing"), ErrorCode.NOT_FOUND);
        }
    }

    @Test
    void invalidReport_isRefused_butNotForALabel() {
        send(admin, report("a").putLabels("note", "x".repeat(2_000)));
        assertFails(() -> send(admin, report("a").setReason("x".repeat(501))), ErrorCode.LIMIT_EXCEEDED);
        assertFails(() -> send(admin, report("a").setInstance("x".repeat(129))), ErrorCode.LIMIT_EXCEEDED);
        assertFails(() -> send(admin, report("a").setInstance(" ")), ErrorCode.INVALID_REQUEST);
        assertFails(() -> send(admin, report("a/b")), ErrorCode.INVALID_REQUEST);
    }

    private static void assertFails(Runnable call, ErrorCode code) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
