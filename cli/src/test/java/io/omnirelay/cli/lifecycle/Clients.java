package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.storage.DurableFiles;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The administrator, a team with a token and a workload with a certificate, and the credentials that they have had. */
final class Clients implements AutoCloseable {
    /** Tokens and certificates that last so long outlive one step of time, and expire during the second. */
    private static final Duration LIFETIME = Duration.ofDays(80);

    static final String WHO_AM_I = "/meshkit/access/whoami";
    private static final long WRITE_INTERVAL_MS = 200;

    private final Path directory;
    private final Operator operator;
    private final Path team;
    private final List<Application> applications = new CopyOnWriteArrayList<>();
    private final List<Identity> refused = new ArrayList<>();
    private final List<Identity> expiring = new ArrayList<>();
    private final List<Revocation> revocations = new ArrayList<>();

    /** Counts the credentials that were issued or revoked, to tell which of them a backup knows. */
    private int events;

    private int tokenIssued;
    private int workloadJoined;

    private record Revocation(String command, int issued, int revoked) {}

    interface Work {
        void run() throws Exception;
    }

    Clients(Path directory, Operator operator) {
        this.directory = directory;
        this.operator = operator;
        this.team = directory.resolve("team");
    }

    /** Gives everybody access to a new quorum. */
    void create() throws IOException {
        DurableFiles.deleteTree(team);
        revocations.clear();
        operator.ok("mesh access grant team --as operator --for " + LIFETIME.toDays() + "d --context-out " + team);
        // That binding expires with the first token.
        operator.ok("mesh access bindings create --role mesh.operate --principal team");
        tokenIssued = ++events;
        Files.copy(team.resolve("client.yaml"), team.resolve("forgotten.yaml"));
        applications.add(new Application(operator.directory()));
        applications.add(new Application(team));
        applications.add(join());
    }

    private Application join() throws IOException {
        workloadJoined = ++events;
        Path token = operator.secret(
                "mesh bootstrap issue-token --role gateway --certificate-lifetime " + LIFETIME.toDays() + "d");
        operator.ok("mesh bootstrap join --spiffe-id workload/gateway/w" + workloadJoined + " --server "
                + operator.server() + " --token-file " + token + " --out " + workload());
        operator.ok("mesh access bindings create --role mesh.operate --principal " + spiffeId());
        return new Application(workload());
    }

    private Path workload() {
        return directory.resolve("workload-" + workloadJoined);
    }

    private String spiffeId() {
        return ClientContext.load(workload()).name();
    }

    MeshKitClient admin() {
        return applications.getFirst().client();
    }

    Identity adminCertificate() throws IOException, GeneralSecurityException {
        return Identity.ofCertificate("the administrator's certificate", operator.directory());
    }

    Identity workloadCertificate() throws IOException, GeneralSecurityException {
        return Identity.ofCertificate("the workload's certificate", workload());
    }

    private Identity adminToken() throws IOException {
        return Identity.ofToken(
                "the administrator's token", operator.directory().resolve("admin.token"));
    }

    private Identity teamToken() throws IOException {
        return Identity.ofToken("the team's token", team.resolve("token"));
    }

    private WhoAmIResponse teamSeen() {
        return applications
                .get(1)
                .client()
                .call(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
    }

    // ---- checks ---------------------------------------------------------------------------------------------

    /** Every node accepts the current credentials and none of the others, and the running applications can write. */
    void check() throws IOException, GeneralSecurityException {
        checkSharedCredentials(operator.members());
        for (Endpoint node : operator.members()) {
            assertAccepted(adminToken(), WHO_AM_I, node, operator.directory());
        }
        applications.forEach(Application::write);
    }

    /** Checks the credentials that are valid in every region, and those that are valid in none. */
    void checkSharedCredentials(List<Endpoint> nodes) throws IOException, GeneralSecurityException {
        Path admin = operator.directory();
        for (Endpoint node : nodes) {
            // After a linearizable read, the node knows every token and revocation.
            assertAccepted(adminCertificate(), "/meshkit/config", node, admin);
            assertAccepted(teamToken(), WHO_AM_I, node, team);
            assertAccepted(workloadCertificate(), WHO_AM_I, node, workload());
            for (Identity identity : refused) {
                assertThat(identity.get(WHO_AM_I, node, admin))
                        .as("%s refuses %s", node.node(), identity.name())
                        .isIn(401, Identity.NO_HANDSHAKE);
            }
        }
    }

    private static void assertAccepted(Identity identity, String path, Endpoint node, Path context)
            throws IOException, GeneralSecurityException {
        assertThat(identity.get(path, node, context))
                .as("%s accepts %s", node.node(), identity.name())
                .isEqualTo(200);
    }

    /** Does the work while the applications keep writing. None of their calls may fail. */
    void withoutDowntime(Work work) throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> writes = thread.submit(() -> {
                do {
                    applications.forEach(Application::write);
                } while (!done.await(WRITE_INTERVAL_MS, TimeUnit.MILLISECONDS));
                return done;
            });
            try {
                work.run();
            } finally {
                done.countDown();
            }
            writes.get();
        }
        reconnect();
    }

    /** A token that was issued by a wrong clock must not last longer because of it. */
    void awaitTokenWithinLifetime() {
        Waits.until(
                "the token's expiry follows the repair",
                () -> teamSeen().getExpiresAt().getSeconds()
                        <= Instant.now().plus(LIFETIME).plusSeconds(60).getEpochSecond());
    }

    // ---- credentials ----------------------------------------------------------------------------------------

    void refuse(Identity identity, String why) {
        refused.add(identity.named(identity.name() + " " + why));
    }

    void renewWorkload() {
        operator.ok("mesh bootstrap renew " + workload());
    }

    void fetchAuthorities() {
        operator.ok("quorum ca fetch --context " + team);
    }

    void replaceToken() throws IOException {
        String id = teamSeen().getCredentialId();
        int issued = tokenIssued;
        refuse(teamToken(), "that was revoked");
        issueToken();
        revoke("mesh access tokens delete " + id + " --yes", issued);
    }

    private void issueToken() throws IOException {
        tokenIssued = ++events;
        SecretFiles.write(
                team.resolve("token"),
                operator.ok("mesh access tokens create team --secret-only --ttl " + LIFETIME.toDays() + "d"));
        applications.get(1).restart();
    }

    void replaceWorkload() throws IOException, GeneralSecurityException {
        refuse(workloadCertificate(), "that was revoked");
        revoke("mesh bootstrap revoke-certificate --spiffe-id " + spiffeId() + " --yes", workloadJoined);
        applications.set(2, join()).close();
    }

    private void revoke(String command, int issued) {
        operator.ok(command);
        revocations.add(new Revocation(command, issued, ++events));
    }

    /** Renews what would not outlive another step of time. What was replaced at the step before has expired now. */
    void renewAll(Instant nextStep) throws IOException, GeneralSecurityException {
        expiring.forEach(identity -> refuse(identity, "that has expired"));
        expiring.clear();
        expiring.addAll(List.of(teamToken(), workloadCertificate()));
        renewWorkload();
        issueToken();
        X509Certificate admin =
                Objects.requireNonNull(adminCertificate().certificate()).certificate();
        if (admin.getNotAfter().toInstant().isBefore(nextStep)) {
            operator.ok("quorum ca renew-admin");
        }
    }

    /** Identifies the credentials that a backup made now knows. */
    int mark() {
        return events;
    }

    /** A recovery loses what was issued or revoked after its source, and the guide says to do that again. */
    void repeatEventsAfter(int mark) throws IOException, GeneralSecurityException {
        List<Revocation> lost =
                revocations.stream().filter(each -> each.revoked() > mark).toList();
        revocations.removeAll(lost);
        lost.stream().filter(each -> each.issued() <= mark).forEach(each -> revoke(each.command(), each.issued()));
        if (tokenIssued > mark) {
            refuse(teamToken(), "that was issued after the backup");
            issueToken();
        }
        if (workloadJoined > mark) {
            refuse(workloadCertificate(), "that joined after the backup");
            applications.set(2, join()).close();
        }
    }

    /** The quorum is gone for good. */
    void abandon() throws IOException, GeneralSecurityException {
        for (Identity identity : List.of(adminCertificate(), adminToken(), teamToken(), workloadCertificate())) {
            refuse(identity, "of a former quorum");
        }
        close();
    }

    // ---- endpoints ------------------------------------------------------------------------------------------

    void reconnect() {
        applications.forEach(Application::reconnect);
    }

    void restart() {
        applications.forEach(Application::restart);
    }

    /** Updates each client.yaml. */
    void refresh() {
        applications.forEach(each -> operator.ok("context refresh --context " + each.context()));
    }

    /** Updates each client.yaml after all of its members have gone. */
    void redirect() {
        for (Path context : List.of(team, workload())) {
            operator.ok("context refresh --context " + context + " --server " + operator.server());
        }
        restart();
    }

    void awaitKnown(String member) {
        for (Application application : applications) {
            Waits.until(application.context() + " learns of " + member, () -> application.knows(member));
        }
    }

    /** The members in a context that nobody has updated since the quorum was created, after it is refreshed. */
    List<String> refreshForgotten() {
        Path forgotten = team.resolve("forgotten.yaml");
        operator.ok("context refresh --context " + forgotten + " --server " + operator.server());
        return ClientContext.load(forgotten).endpoints().stream()
                .map(Endpoint::node)
                .toList();
    }

    @Override
    public void close() {
        applications.forEach(Application::close);
        applications.clear();
    }
}
