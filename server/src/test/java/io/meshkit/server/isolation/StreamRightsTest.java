package io.meshkit.server.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.BlockingClientCall;
import io.meshkit.api.ErrorCode;
import io.meshkit.options.VerbKind;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.discovery.xds.AdsClient;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.server.security.jwt.Issuer;
import io.meshkit.testing.Await;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.pki.Credential;
import io.omnirelay.transport.TlsMaterial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No stream delivers a change that was made after its caller had lost the right to see it. */
class StreamRightsTest {
    /** Shorter than the time after which a stream is checked in any case. */
    private static final Duration SHORT = Duration.ofSeconds(2);

    private static final Duration LONG = Duration.ofDays(30);

    /** The stream of probe results is left out, because it does not deliver changes of records. */
    private static final List<Rpc> WATCHES = TestRegistry.RPCS.stream()
            .filter(rpc -> rpc.kind() == VerbKind.VERB_KIND_WATCH && !rpc.name().equals("WatchProbes"))
            .toList();

    private static TestRegistry registry;
    private static Issuer issuer;
    private static int tests;

    private String principal;
    /** Is in the names of the records that are written after the right has ended. */
    private String late;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        long nowMs = System.currentTimeMillis();
        issuer = new Issuer("registry", "key", nowMs);
        registry = new TestRegistry(
                directory,
                nowMs,
                "authentication.jwt.issuer=" + Issuer.NAME,
                "authentication.jwt.audience=registry",
                "authentication.jwt.clock-skew-ms=0",
                "authentication.jwt.jwks-file=" + Files.writeString(directory.resolve("jwks.json"), issuer.jwks()));
    }

    @AfterAll
    static void stop() {
        registry.close();
    }

    @BeforeEach
    void name() {
        principal = "team-" + ++tests;
        late = "late-" + tests;
    }

    @Test
    void tokenExpires_endsEveryWatch() {
        grant("all", "");
        List<RecordedCall> watches = watchAll(registry.channel, token(SHORT));

        registry.clock.advance(SHORT);

        assertEndWithoutLaterChanges(watches);
    }

    @Test
    void tokenIsRevoked_endsEveryWatch() {
        grant("all", "");
        IssueTokenResponse issued = registry.issueToken(principal, LONG);
        List<RecordedCall> watches = watchAll(registry.channel, issued.getSecret());

        registry.admin("RevokeToken", "id: '%s'".formatted(issued.getToken().getId()));

        assertEndWithoutLaterChanges(watches);
    }

    @Test
    void jwtExpires_endsEveryWatch() {
        String subject = principal;
        principal = "jwt:" + subject;
        grant("all", "");
        String jwt = issuer.token(claims -> claims.subject(subject).expirationTime(new Date(soonSeconds() * 1000)));
        List<RecordedCall> watches = watchAll(registry.channel, jwt);

        registry.clock.advance(SHORT);

        assertEndWithoutLaterChanges(watches);
    }

    @Test
    void certificateExpires_endsEveryWatch() {
        Credential certificate = registry.files.clientCertificate(principal);
        principal = "spiffe://" + registry.files.clusterId() + "/" + principal;
        grant("all", "");
        Channel channel = registry.connect(new TlsMaterial(
                certificate.certificatePem(), certificate.privateKeyPem(), registry.files.clientCaPem()));
        long leftMs = certificate.certificate().getNotAfter().getTime() - registry.clock.millis();
        registry.clock.advance(Duration.ofMillis(leftMs).minus(SHORT));
        List<RecordedCall> watches = watchAll(channel, "");

        registry.clock.advance(SHORT);

        assertEndWithoutLaterChanges(watches);
    }

    @Test
    void bindingExpires_whileANarrowerOneStays_endsEveryWatchThatItCovered() {
        grant("all", "expires_at {seconds: %d}".formatted(soonSeconds()));
        grant("own", "configs: 'own'");
        List<RecordedCall> watches = watchAll(registry.channel, token(LONG));

        registry.clock.advance(SHORT);

        assertEndWithoutLaterChanges(watches);
    }

    @Test
    void bindingIsRevoked_whileAnotherStays_endsOnlyTheWatchThatItCovered() {
        grant("revoked", "namespaces: 'orders'");
        grant("kept", "namespaces: 'stock'");
        String token = token(LONG);
        RecordedCall orders = watch(registry.channel, token, TestRegistry.rpc("WatchShards"), "namespace: 'orders'");
        RecordedCall stock = watch(registry.channel, token, TestRegistry.rpc("WatchShards"), "namespace: 'stock'");

        registry.admin("RevokeAccess", "id: 'revoked-%d'".formatted(tests));

        assertEndWithoutLaterChanges(List.of(orders));
        writeShard("stock");
        Await.until(() -> stock.toString().contains(late));
    }

    @Test
    void limitedWatch_omitsTheVersionsThatItsCallerMayNotRead() {
        grant("own", "label_selector: 'team=%s'".formatted(principal));
        String register = "peer {id: '%s' role: 'web' zone: '%s' meta {labels {key: 'team' value: '%s'}}}";
        registry.admin("RegisterPeer", register.formatted(principal, "hidden-before", "other"));
        String replace = "options {if_match: '*'} ";
        Rpc watchPeers = TestRegistry.rpc("WatchPeers");
        // The same events are encoded for this watch too, with both versions.
        watch(registry.channel, QuorumFiles.ADMIN_TOKEN, watchPeers, "label_selector: 'team=%s'".formatted(principal));
        RecordedCall watch = watch(registry.channel, token(LONG), watchPeers, "read {visible_only: true}");

        registry.admin("RegisterPeer", replace + register.formatted(principal, "visible", principal));
        registry.admin("RegisterPeer", replace + register.formatted(principal, "hidden-after", "other"));

        Await.until(() -> watch.toString().contains("WATCH_EVENT_TYPE_LEAVE"));
        assertThat(watch.toString())
                .contains("limited: true", "WATCH_EVENT_TYPE_PUT", "visible")
                .doesNotContain("hidden");
    }

    @Test
    void rightsChange_makesALimitedWatchStartAgain() {
        grant("revoked", "namespaces: 'orders'");
        grant("kept", "namespaces: 'stock'");
        String token = token(LONG);
        Rpc watchAll = TestRegistry.rpc("Watch");
        RecordedCall watch = watch(registry.channel, token, watchAll, "read {visible_only: true}");
        Await.until(() -> watch.toString().contains("synced"));
        String resume = "read {visible_only: true} watch {resume_token: '%s'}"
                .formatted(((WatchResponse) watch.messages().getLast()).getResumeToken());

        registry.admin("RevokeAccess", "id: 'revoked-%d'".formatted(tests));
        registry.admin("RegisterPeer", "peer {id: '%s'}".formatted(late));
        writeShard("orders");

        assertThat(watch.awaitEnd().toString()).doesNotContain(late);
        assertThat(watch.error().code()).isEqualTo(ErrorCode.COMPACTED);
        RecordedCall resumed = registry.start(token, watchAll, TestRegistry.request(watchAll, resume));
        assertThat(resumed.awaitEnd().error().code()).isEqualTo(ErrorCode.COMPACTED);
    }

    @Test
    void watchForReplication_isNeverLimited() {
        grant("own", "namespaces: 'orders'");
        Rpc rpc = TestRegistry.rpc("Watch");

        RecordedCall watch =
                registry.start(token(LONG), rpc, TestRegistry.request(rpc, "read {visible_only: true} replicated {}"));

        assertThat(watch.awaitEnd().error().code()).isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void tokenExpires_endsXds() throws Exception {
        grant("all", "");
        try (AdsClient client = new AdsClient(registry.channel, token(SHORT), false)) {
            client.want("endpoints", late).accept("endpoints");

            registry.clock.advance(SHORT);
            registry.admin(
                    "RegisterPeer",
                    "peer {id: 'x' role: '%s' endpoints {transport: 'grpc' address: '10.0.0.1:80'}}".formatted(late));

            assertThat(client.end()).isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    @Test
    void tokenExpires_endsReflection() throws Exception {
        grant("all", "");
        BlockingClientCall<ServerReflectionRequest, ?> call = TestQuorum.as(
                        token(SHORT), ServerReflectionGrpc.newBlockingV2Stub(registry.channel))
                .serverReflectionInfo();
        ServerReflectionRequest list =
                ServerReflectionRequest.newBuilder().setListServices("").build();
        call.write(list);
        assertThat(call.read()).isNotNull();

        registry.clock.advance(SHORT);
        call.write(list);

        assertThat(Status.fromThrowable(catchException(call::read)).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    private static long soonSeconds() {
        return registry.clock.instant().plus(SHORT).getEpochSecond();
    }

    private void grant(String id, String limits) {
        registry.admin(
                "GrantAccess",
                "binding {id: '%s-%d' principal: '%s' role: 'mesh.read' %s}".formatted(id, tests, principal, limits));
    }

    private String token(Duration ttl) {
        return registry.issueToken(principal, ttl).getSecret();
    }

    private static List<RecordedCall> watchAll(Channel channel, String token) {
        return WATCHES.stream().map(rpc -> watch(channel, token, rpc, "")).toList();
    }

    private static RecordedCall watch(Channel channel, String token, Rpc rpc, String request) {
        RecordedCall watch = RecordedCall.start(channel, token, rpc.method(), TestRegistry.request(rpc, request))
                .awaitBegin();
        assertThat(watch.error()).as(rpc.toString()).isNull();
        return watch;
    }

    private void writeShard(String namespace) {
        registry.admin(
                "UpsertShard",
                "shard {namespace: '%s' shard_id: '%s' owner_node_id: '%2$s'}".formatted(namespace, late));
    }

    private void assertEndWithoutLaterChanges(List<RecordedCall> watches) {
        registry.admin("PutConfig", "name: '%s' text {content: 'x'}".formatted(late));
        registry.admin("RegisterPeer", "peer {id: '%s' role: 'web'}".formatted(late));
        registry.admin(
                "CreateCluster",
                "options {reason: 'r' change_ticket: 't'} cluster {id: '%s' region: 'eu' owners: 'o'}".formatted(late));
        writeShard("orders");
        registry.admin("Campaign", "scope: '%s' candidate_id: 'c' ttl {seconds: 60}".formatted(late));

        for (RecordedCall watch : watches) {
            Await.until(() -> watch.hasEnded() || watch.toString().contains(late));
            assertThat(watch.toString()).doesNotContain(late);
            assertThat(watch.error().code()).isEqualTo(ErrorCode.FORBIDDEN);
        }
    }
}
