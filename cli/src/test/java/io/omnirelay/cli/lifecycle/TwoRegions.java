package io.omnirelay.cli.lifecycle;

import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.meshkit.client.ClientContext;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.GetReplicationStatusRequest;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * Gives the quorum a second region with which it shares credentials, and promotes, loses and recovers either of them as
 * docs/operations/regions.md and recovery.md say.
 */
final class TwoRegions {
    private final Site first;
    private final Site second;
    private final Clients clients;
    private final Ledger ledger;
    private final Random random;
    private Site primary;
    private boolean exist;

    /** What is left of a lost region, and a token that is valid in it but has been revoked since. */
    private record Remains(Path source, Identity revoked) {}

    TwoRegions(Site first, Site second, Clients clients, Ledger ledger, Random random) {
        this.first = first;
        this.second = second;
        this.clients = clients;
        this.ledger = ledger;
        this.random = random;
        this.primary = first;
    }

    boolean exist() {
        return exist;
    }

    private Site other(Site site) {
        return site.equals(first) ? second : first;
    }

    private Site follower() {
        return other(primary);
    }

    /** Links and starts both regions. The files of the first must exist. */
    void launch() throws Exception {
        second.hosts().init(1);
        for (Site site : List.of(first, second)) {
            site.operator().ok("quorum link --trust " + other(site).operator().directory());
            site.hosts().launch();
        }
        first.operator().ok("mesh replication start " + first.name());
        for (Site site : List.of(first, second)) {
            String quorumId = ClientContext.load(site.operator().directory()).clusterId();
            first.operator()
                    .ok("mesh access bindings create --role mesh.admin --principal "
                            + QuorumFiles.administratorSpiffeId(quorumId));
        }
        first.operator().ok("mesh replication share-credentials");
        addFollower();
        exist = true;
    }

    private void addFollower() {
        primary.operator()
                .ok("mesh replication add " + follower().name() + " --from-context "
                        + follower().operator().directory() + " --replace --yes --timeout 60s");
    }

    void failBack() {
        if (!primary.equals(first)) {
            promote();
        }
    }

    /** The first region must be the primary. */
    void removeSecond() throws Exception {
        first.operator().ok("mesh replication remove " + second.name() + " --yes");
        first.operator().ok("mesh replication leave --yes");
        stop();
        clients.restart();
    }

    /** Stops the second region. */
    void stop() throws Exception {
        exist = false;
        first.closeClient();
        second.stop();
    }

    /** Both regions have every acknowledged write, and accept and refuse the same credentials. */
    void check() {
        if (!exist) {
            return;
        }
        awaitReplication();
        for (Site site : List.of(first, second)) {
            assertThat(Ledger.read(site.client()))
                    .as("the config documents of %s", site.name())
                    .isEqualTo(ledger.state());
            Waits.untilAsserted(
                    () -> clients.checkSharedCredentials(site.operator().members()));
            site.hosts().members().forEach(host -> host.node().assertNotHalted());
        }
    }

    private void awaitReplication() {
        Waits.untilAsserted(() -> {
            GetReplicationStatusResponse status = status(primary);
            for (RegionStatus region : status.getRegionsList()) {
                RegionState state = region.getState();
                assertThat(region.getProblem() + state.getTrouble()).isEmpty();
                assertThat(state.getPosition()).isEqualTo(status.getOwn().getPosition());
                assertThat(state.getHighestIssued())
                        .isLessThanOrEqualTo(status.getOwn().getIssuesAbove());
            }
        });
    }

    private static GetReplicationStatusResponse status(Site site) {
        return site.client()
                .call(
                        ReplicationServiceGrpc.getGetReplicationStatusMethod(),
                        GetReplicationStatusRequest.getDefaultInstance());
    }

    void promote() {
        awaitReplication();
        ledger.write();
        promoteFollower("--pause-max 60s");
    }

    private void promoteFollower(String options) {
        Site target = follower();
        target.operator()
                .ok("mesh clusters promote " + target.name() + " --reason drill --ticket CHG-1 --yes " + options);
        primary = target;
        if (target.equals(first)) {
            clients.restart();
            ledger.failedBack();
        } else {
            ledger.failedOver(second::client);
        }
    }

    void force() throws Exception {
        Site former = primary;
        ledger.write();
        check();
        follower().stop();
        ledger.issueNumbers(former.client());
        former.stop();
        follower().hosts().start();
        promoteFollower("--force");
        former.hosts().start();
        Waits.until(
                former.name() + " is invalidated",
                () -> status(former).getOwn().getRole() == RegionRole.REGION_ROLE_INVALIDATED);
        ledger.write();
        Path lostChanges = former.operator().directory().resolveSibling("lost-" + random.nextInt() + ".yaml");
        former.operator().ok("mesh replication rejoin " + former.name() + " --yes --timeout 60s --out " + lostChanges);
        assertThat(lostChanges).content().contains("Campaign");
        clients.reconnect();
    }

    void recoverFollower() throws Exception {
        Remains remains = lose(follower());
        ledger.write();
        follower().recover(remains.source(), "--rejoin");
        awaitRejoined(remains);
    }

    void recoverFollowerInterrupted() throws Exception {
        Remains remains = lose(follower());
        ledger.write();
        primary.stop();
        follower().recover(remains.source(), "--rejoin");
        follower().stop();
        follower().hosts().start();
        assertRefusesClients(follower(), remains);
        primary.hosts().start();
        awaitRejoined(remains);
    }

    void recoverPrimary() throws Exception {
        Remains remains = lose(primary);
        assertThat(primary.recover(remains.source(), "--rejoin")).contains("This region was the primary");
        assertRefusesClients(primary, remains);
        promoteFollower("--force");
        awaitRejoined(remains);
    }

    void recoverIndependent() throws Exception {
        Remains remains = lose(follower());
        ledger.write();
        assertThat(follower().recover(remains.source(), "--leave-replication --skip-lease-wait"))
                .contains("The recovered quorum is independent");
        ledger.issueNumbers(follower().client());
        if (random.nextBoolean()) {
            primary.operator().ok("mesh replication remove " + follower().name() + " --yes");
        }
        addFollower();
        ledger.check();
        clients.reconnect();
    }

    /** Stops the region, of which a backup or a member's data remains, and then revokes a token in the other one. */
    private Remains lose(Site site) throws Exception {
        var issued = primary.client()
                .call(
                        AccessServiceGrpc.getIssueTokenMethod(),
                        IssueTokenRequest.newBuilder()
                                .setPrincipal("team")
                                .setTtl(Durations.fromDays(1))
                                .build());
        Identity token = new Identity("a shared token", null, issued.getSecret());
        Waits.until("the token is shared", () -> follower().statusFor(token) == HTTP_OK);
        check();
        Path source = random.nextBoolean()
                ? site.saveBackup()
                : site.hosts().members().getFirst().data();
        ledger.write();
        awaitReplication();
        site.stop();
        other(site)
                .operator()
                .ok("mesh access tokens delete " + issued.getToken().getId() + " --yes");
        clients.refuse(token, "that was revoked while " + site.name() + " was lost");
        return new Remains(source, token);
    }

    private static void assertRefusesClients(Site site, Remains remains) throws Exception {
        assertThat(site.statusFor(remains.revoked())).isEqualTo(HTTP_UNAVAILABLE);
        Path admin = site.operator().directory();
        assertThat(Identity.ofCertificate("the administrator", admin)
                        .get("/meshkit/config", site.operator().members().getFirst(), admin))
                .isEqualTo(HTTP_UNAVAILABLE);
        assertThat(status(site).getOwn().getTrouble()).contains("was recovered");
    }

    /** The revoked token must not be accepted at any moment. */
    private void awaitRejoined(Remains remains) {
        Waits.until(follower().name() + " serves again", () -> {
            int status = follower().statusFor(remains.revoked());
            assertThat(status).as("the response to a revoked token").isIn(HTTP_UNAVAILABLE, HTTP_UNAUTHORIZED);
            return status == HTTP_UNAUTHORIZED;
        });
        clients.reconnect();
    }
}
