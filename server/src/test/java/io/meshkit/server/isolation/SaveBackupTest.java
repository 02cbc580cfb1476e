package io.meshkit.server.isolation;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static io.meshkit.server.process.QuorumFiles.READER_TOKEN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.server.process.Rest;
import io.meshkit.storage.ForwardingStore;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.testing.Await;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.BackupPart;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.SaveBackupRequest;
import io.meshkit.v1.SaveBackupResponse;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.transport.GrpcErrors;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup that a node streams: what it contains, who gets it, and what ends it. */
class SaveBackupTest {
    private static final String PATH = "/meshkit/quorum/backup";

    /** Together they exceed what the network buffers, so the node waits for a client that does not read. */
    private static final int LARGE_DOCUMENTS = 24;

    /** If set, the next page of a backup keeps its turn until this is counted down. */
    private static final AtomicReference<CountDownLatch> SLOW_PAGE = new AtomicReference<>();

    private static TestRegistry registry;
    private static Rest rest;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        OrderedStore store = new ForwardingStore(MemoryStore.create(RegistryStateMachine.TABLES)) {
            @Override
            public StoreSnapshot snapshot() {
                boolean isPage = StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getClassName().endsWith(".BackupStream")));
                CountDownLatch release = isPage ? SLOW_PAGE.getAndSet(null) : null;
                if (release != null) {
                    Uninterruptibles.awaitUninterruptibly(release);
                }
                return super.snapshot();
            }
        };
        registry = new TestRegistry(store, directory, System.currentTimeMillis(), "admission.lists-max=1");
        rest = new Rest(registry.files, registry.files.members().getFirst());
        Random random = new Random(148);
        byte[] noise = new byte[300 << 10];
        for (int i = 0; i < LARGE_DOCUMENTS; i++) {
            random.nextBytes(noise);
            put("large-" + i, Base64.getEncoder().encodeToString(noise));
        }
    }

    @AfterAll
    static void stop() {
        rest.close();
        registry.close();
    }

    private static void put(String name, String content) {
        registry.admin(
                "PutConfig", "name: '%s' text {format: CONFIG_FORMAT_TEXT content: '%s'}".formatted(name, content));
    }

    private static IssueTokenResponse grant(String principal, String binding) {
        registry.admin("GrantAccess", "binding {principal: '%s' %s}".formatted(principal, binding));
        return registry.issueToken(principal, Duration.ofDays(1));
    }

    private static void revoke(IssueTokenResponse issued) {
        registry.admin("RevokeToken", "id: '%s'".formatted(issued.getToken().getId()));
    }

    /** A backup over gRPC that has begun, and that goes on only when the test reads the rest. */
    private static final class Begun {
        final BlockingClientCall<?, SaveBackupResponse> call;
        final ByteArrayOutputStream file = new ByteArrayOutputStream();

        Begun(String token) throws Exception {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
            call = ClientCalls.blockingV2ServerStreamingCall(
                    ClientInterceptors.intercept(registry.channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                    SnapshotServiceGrpc.getSaveBackupMethod(),
                    CallOptions.DEFAULT,
                    SaveBackupRequest.getDefaultInstance());
            call.read().getData().writeTo(file);
        }

        List<BackupPart> finish() throws Exception {
            ByteString hash = ByteString.EMPTY;
            for (SaveBackupResponse message = call.read(); message != null; message = call.read()) {
                message.getData().writeTo(file);
                hash = message.getSha256();
            }
            assertThat(hash.toByteArray()).isEqualTo(Sha256.newDigest().digest(file.toByteArray()));
            return parts(new ByteArrayInputStream(file.toByteArray()));
        }

        void assertFails(ErrorCode code) {
            assertThatThrownBy(this::finish)
                    .isInstanceOfSatisfying(
                            StatusException.class,
                            e -> assertThat(GrpcErrors.of(e.getStatus(), e.getTrailers())
                                            .code())
                                    .isEqualTo(code));
        }
    }

    private static List<BackupPart> parts(InputStream file) throws IOException {
        assertThat(new String(file.readNBytes(17), US_ASCII)).isEqualTo("MESHKIT BACKUP 2\n");
        List<BackupPart> parts = new ArrayList<>();
        try (InputStream in = new GZIPInputStream(file)) {
            for (BackupPart part = BackupPart.parseDelimitedFrom(in);
                    part != null;
                    part = BackupPart.parseDelimitedFrom(in)) {
                parts.add(part);
            }
        }
        assertThat(parts.getLast().hasEnd()).isTrue();
        return parts;
    }

    private static List<RegistryRecord> records(List<BackupPart> parts) {
        return parts.stream()
                .flatMap(part -> part.getRecords().getRecordsList().stream())
                .toList();
    }

    private static List<Long> revisions(List<BackupPart> parts) {
        return parts.stream()
                .flatMap(part -> part.getHistory().getEntriesList().stream())
                .map(AuditEntry::getRevision)
                .toList();
    }

    private static HttpClient client(HttpClient.Version version) {
        return HttpClient.newBuilder().sslContext(rest.tls()).version(version).build();
    }

    private static InputStream get(HttpClient client, String token, String query) throws Exception {
        URI uri = URI.create(
                "https://127.0.0.1:" + registry.files.members().getFirst().https() + PATH + query);
        HttpResponse<InputStream> response = client.send(
                HttpRequest.newBuilder(uri)
                        .header("authorization", "Bearer " + token)
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).hasValue("application/octet-stream");
        return response.body();
    }

    private static List<BackupPart> download(String token, String query) throws Exception {
        try (HttpClient client = client(HttpClient.Version.HTTP_2)) {
            return parts(get(client, token, query));
        }
    }

    @Test
    void rest_givesTheFile_withRecordsHashesAndHistory() throws Exception {
        List<BackupPart> parts = download(ADMIN_TOKEN, "");

        BackupHeader header = parts.getFirst().getHeader();
        assertThat(header.getFull()).isTrue();
        assertThat(header.getClusterId()).isEqualTo(registry.files.clusterId().toString());
        assertThat(records(parts))
                .hasSize(Math.toIntExact(parts.getLast().getEnd().getRecords()))
                .filteredOn(record -> record.getConfig().getName().startsWith("large-"))
                .hasSize(LARGE_DOCUMENTS);
        assertThat(parts.stream().anyMatch(part -> part.getCredentials().getHashesCount() > 0))
                .isTrue();
        assertThat(revisions(parts))
                .isEqualTo(
                        LongStream.rangeClosed(1, header.getRevision()).boxed().toList());
    }

    @Test
    void http10_isRefused_becauseItWouldHideAFailure() throws Exception {
        int port = registry.files.members().getFirst().https();
        try (Socket socket = rest.tls().getSocketFactory().createSocket("127.0.0.1", port)) {
            String request = "GET " + PATH + " HTTP/1.0\r\nAuthorization: Bearer " + ADMIN_TOKEN + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains(" 400 ", "Use HTTP/1.1");
        }
    }

    @Test
    void hashes_areOnlyForAdministrators() throws Exception {
        assertThat(registry.rest(READER_TOKEN, "GET", PATH, "", 403)).contains("withoutTokens");
        assertThat(rest.call(ADMIN_TOKEN, "GET", PATH, "", "x-mesh-scope", "mesh.read")
                        .statusCode())
                .isEqualTo(403);

        assertThat(download(READER_TOKEN, "?withoutTokens=true").stream().anyMatch(BackupPart::hasCredentials))
                .isFalse();
    }

    @Test
    void caller_needsAllRecordsAndTheirHistory() throws Exception {
        String query = "?withoutTokens=true";
        String team = grant("team", "role: 'mesh.read' configs: 'large-1'").getSecret();
        String watcher = grant("watcher", "role: 'mesh.read' verbs: 'Watch'").getSecret();
        String job =
                grant("job", "role: 'mesh.read' verbs: ['ListAudit', 'Watch']").getSecret();

        registry.rest(team, "GET", PATH + query, "", 403);
        registry.rest(watcher, "GET", PATH + query, "", 403);
        assertThat(records(download(job, query)).size()).isGreaterThan(LARGE_DOCUMENTS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"incremental=true", "bytesPerSecond=-1", "start.afterRevision=-1", "start.hash=AAAA"})
    void invalidRequest_isRefused(String query) throws Exception {
        registry.rest(ADMIN_TOKEN, "GET", PATH + "?" + query, "", 400);
    }

    @Test
    void laterChanges_areNotInTheFile() throws Exception {
        put("z-changed", "before");
        put("z-deleted", "before");
        Begun backup = new Begun(ADMIN_TOKEN);

        put("z-changed", "after");
        put("z-created", "after");
        registry.admin("DeleteConfig", "name: 'z-deleted'");

        List<BackupPart> parts = backup.finish();
        assertThat(records(parts).stream()
                        .map(RegistryRecord::getConfig)
                        .filter(config -> config.getName().startsWith("z-"))
                        .map(config -> config.getName() + " " + config.getText().getContent()))
                .containsExactly("z-changed before", "z-deleted before");
        assertThat(revisions(parts).getLast())
                .isEqualTo(parts.getFirst().getHeader().getRevision());
    }

    @Test
    void purge_endsABackupThatNeedsTheContent_andTheNextHasOnlyItsHash() throws Exception {
        put("y-leak", "pasted-by-mistake");
        Begun backup = new Begun(ADMIN_TOKEN);

        put("y-leak", "clean");
        registry.admin("PurgeConfig", "options {reason: 'leak'} name: 'y-leak' all: true");

        backup.assertFails(ErrorCode.COMPACTED);
        List<BackupPart> next = new Begun(ADMIN_TOKEN).finish();
        for (BackupPart part : next) {
            assertThat(new String(part.toByteArray(), US_ASCII)).doesNotContain("pasted-by-mistake");
        }
        assertThat(next.stream().anyMatch(part -> part.getCredentials().getPurgedContentCount() > 0))
                .isTrue();
    }

    @Test
    void lossOfAdministration_endsTheBackupBeforeTheHashes() throws Exception {
        grant("demoted", "role: 'mesh.read'");
        Begun backup =
                new Begun(grant("demoted", "id: 'was-admin' role: 'mesh.admin'").getSecret());

        registry.admin("RevokeAccess", "id: 'was-admin'");

        backup.assertFails(ErrorCode.FORBIDDEN);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void revokedToken_abortsTheResponse(HttpClient.Version version) throws Exception {
        IssueTokenResponse issued = grant("revoked-" + version, "role: 'mesh.read'");
        try (HttpClient client = client(version);
                InputStream body = get(client, issued.getSecret(), "?withoutTokens=true&bytesPerSecond=1")) {
            revoke(issued);

            assertThatThrownBy(body::readAllBytes).isInstanceOf(IOException.class);
        }
    }

    @Test
    void pageThatIsRefusedItsTurn_waitsForAnother() throws Exception {
        List<Begun> backups = List.of(new Begun(ADMIN_TOKEN), new Begun(ADMIN_TOKEN));
        CountDownLatch release = new CountDownLatch(1);
        SLOW_PAGE.set(release);
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<List<BackupPart>>> files = backups.stream()
                    .map(backup -> readers.submit(backup::finish))
                    .toList();
            try {
                Await.every(100)
                        .until(() -> rest.call(ADMIN_TOKEN, "GET", "/metrics", "")
                                .body()
                                .contains("meshkit_admission_refused_total{limit=\"lists\"}"));
            } finally {
                release.countDown();
            }

            for (Future<List<BackupPart>> file : files) {
                assertThat(records(file.get()).size()).isGreaterThan(LARGE_DOCUMENTS);
            }
        }
    }

    @Test
    void clientThatStopsReading_delaysNoOther_andLeavesNothingBehind() throws Exception {
        Begun abandoned = new Begun(ADMIN_TOKEN);
        assertThat(rest.metric("meshkit_admission_memory_bytes")).isGreaterThan(1 << 20);
        new Begun(ADMIN_TOKEN).finish();

        abandoned.call.cancel("the test has had enough", null);

        Await.every(20).until(() -> rest.metric("meshkit_admission_memory_bytes") < 1 << 20);
    }
}
