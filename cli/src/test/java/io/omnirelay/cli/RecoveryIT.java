package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.meshkit.client.ClientContext;
import io.meshkit.client.LeaderLoop;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.ShardOwner;
import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersRequest;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Await;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The drill: a quorum of real processes loses two disks, and later all of them, while applications keep running. */
@Timeout(900)
@Order(1)
class RecoveryIT {
    private static final int SHARDS = 8;
    private static final Duration TTL = Duration.ofSeconds(10);

    @TempDir
    Path directory;

    private Path quorum;
    private Cli cli;
    private final List<Application> applications = new ArrayList<>();

    /** By shard or leadership scope, the last application that got it. */
    private final Map<String, Grant> grants = new HashMap<>();

    private final List<String> violations = new CopyOnWriteArrayList<>();

    private record Grant(String application, long number, BooleanSupplier isValid) {}

    /** A process with a registration, a leader loop and a share of the shards. */
    private final class Application implements ShardHandler, AutoCloseable {
        final String name;
        final MeshKitClient client;
        final ServiceRegistration registration;
        final LeaderLoop leader;
        final ShardOwner owner;

        Application(String name, MeshKitClient client) throws InterruptedException {
            this.name = name;
            this.client = client;
            registration = ServiceRegistration.start(
                    client, Peer.newBuilder().setId(name).setRole("orders").build(), TTL);
            assertThat(registration.awaitRegistered(Duration.ofMinutes(2))).isTrue();
            leader = LeaderLoop.start(client, "billing", name, TTL, term -> {
                granted("billing", new Grant(name, term.fencingToken(), term::isLeading));
                new CountDownLatch(1).await();
            });
            owner = client.own("orders", this, ShardOwnerOptions.DEFAULT.withNodeId(name + "-worker"));
        }

        @Override
        public void acquired(OwnedShard shard) {
            granted(shard.id(), new Grant(name, shard.epoch(), shard::isOwned));
        }

        @Override
        public CompletionStage<?> released(OwnedShard shard) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void lost(OwnedShard shard) {}

        @Override
        public void close() {
            owner.close();
            leader.close();
            registration.close();
            client.close();
        }
    }

    private synchronized void granted(String what, Grant next) {
        Grant last = grants.put(what, next);
        boolean isResumed =
                last != null && last.application().equals(next.application()) && last.number() == next.number();
        if (last != null && !isResumed && (last.isValid().getAsBoolean() || next.number() <= last.number())) {
            violations.add(what + ": " + next + " after " + last);
        }
    }

    /** Whether every shard and the leadership are held, under numbers from this one on. */
    private synchronized boolean allHeldFrom(long number) {
        return grants.size() == SHARDS + 1
                && grants.values().stream()
                        .allMatch(grant ->
                                grant.number() >= number && grant.isValid().getAsBoolean());
    }

    @AfterEach
    void down() {
        applications.forEach(Application::close);
        cli.ok("quorum", "down", "--grace", "1");
    }

    @Test
    void applications_continueUnchanged_afterTwoDisksAndThenAllAreLost() throws Exception {
        start();
        Path backups = Files.createDirectory(directory.resolve("backups"));
        cli.ok("mesh", "backup", "save", backups.toString());
        assertThat(cli.run("quorum", "recover", "--from", backups.toString(), "--yes")
                        .err())
                .contains("has not lost its majority");
        cli.ok("mesh", "peers", "create", "last-write");
        cli.ok("mesh", "peers", "get", "last-write", "--node", "node-3");

        kill("node-1", "node-2");
        Path formerMember = Files.move(quorum.resolve("node-2"), directory.resolve("former-member"));
        DurableFiles.deleteTree(quorum.resolve("node-1/data"));
        assertThat(cli.run("quorum", "recover", "--from", quorum.toString(), "--dry-run")
                        .err())
                .contains("neither a member's data directory nor a directory of backups");
        recover("two lost disks", quorum.resolve("node-3/data"));

        cli.ok("mesh", "peers", "get", "last-write");
        assertRefused(formerMember);
        assertEmptyMemberCatchesUp();

        cli.ok("mesh", "backup", "save", backups.toString());
        kill("node-1", "node-2", "node-3");
        for (String node : List.of("node-1", "node-2", "node-3")) {
            DurableFiles.deleteTree(quorum.resolve(node));
        }
        recover("a lost site", backups);

        assertThat(cli.ok("mesh", "audit", "list", "--kind", "peer", "--name", "last-write"))
                .contains("RegisterPeer");
        assertThat(violations).isEmpty();
    }

    private void start() throws Exception {
        quorum = directory.resolve("quorum");
        cli = new Cli(directory);
        int port = TestPorts.base(3);
        cli.ok("quorum", "up", "--base-port", Integer.toString(port), "--wait", "180");
        ClientContext admin = ClientContext.load(quorum.resolve("client.yaml"));
        try (MeshKitClient client = MeshKitClient.open(admin)) {
            for (int i = 0; i < SHARDS; i++) {
                client.shards()
                        .upsert(
                                Shard.newBuilder()
                                        .setNamespace("orders")
                                        .setShardId("s" + i)
                                        .build(),
                                MutationOptions.getDefaultInstance());
            }
        }
        for (String principal : List.of("by-token", "spiffe://" + admin.clusterId() + "/workload/orders/w")) {
            cli.ok("mesh", "access", "bindings", "create", "--principal", principal, "--role", "mesh.operate");
        }
        Path token = Files.writeString(
                directory.resolve("token"), cli.ok("mesh", "access", "tokens", "create", "by-token", "--secret-only"));
        Path joinToken = Files.writeString(
                directory.resolve("join"),
                cli.ok("mesh", "bootstrap", "issue-token", "--role", "orders", "--secret-only"));
        Path workload = directory.resolve("workload");
        cli.ok(
                "mesh",
                "bootstrap",
                "join",
                "--token-file",
                joinToken.toString(),
                "--server",
                "127.0.0.1:" + port,
                "--spiffe-id",
                "workload/orders/w",
                "--out",
                workload.toString());
        applications.add(new Application(
                "a",
                MeshKitClient.open(new ClientContext(
                        admin.name(), admin.clusterId(), admin.endpoints(), admin.ca(), null, null, token))));
        applications.add(new Application("b", MeshKitClient.open(ClientContext.load(workload.resolve("client.yaml")))));
        Await.every(50).alias("the applications hold everything").until(() -> allHeldFrom(1));
    }

    private void kill(String... nodes) throws IOException {
        for (String node : nodes) {
            long pid = Long.parseLong(
                    Files.readString(quorum.resolve(node).resolve("pid")).strip());
            ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
            process.destroyForcibly();
            process.onExit().join();
        }
    }

    private void recover(String disaster, Path source) throws Exception {
        long begun = System.nanoTime();
        String said = cli.ok("quorum", "recover", "--from", source.toString(), "--yes", "--wait", "180");
        long served = System.nanoTime();
        assertThat(said).doesNotContain("samples/", "no audit entries");
        long floor = Long.parseLong(said.replaceFirst("(?s).*continue at (\\d+).*", "$1"));
        Await.every(50).alias("the applications hold everything again").until(() -> allHeldFrom(floor));
        System.out.printf(
                "after %s the quorum served in %d ms, and everything was held again in %d ms%n",
                disaster, (served - begun) / 1_000_000, (System.nanoTime() - begun) / 1_000_000);
        for (Application application : applications) {
            Await.every(50)
                    .alias(application.name + " is registered")
                    .until(() -> application.registration.state() == ServiceRegistration.State.REGISTERED);
            assertThat(application.client.peers().get(application.name).getStatus())
                    .isEqualTo(PeerStatus.PEER_STATUS_ALIVE);
        }
        cli.ok("mesh", "audit", "verify");
    }

    /** The former member's certificate is valid and names a present member, but the node port refuses it. */
    private void assertRefused(Path formerMember) throws Exception {
        assertThat(callsNodePort(quorum.resolve("node-2"))).isTrue();
        assertThat(callsNodePort(formerMember)).isFalse();
    }

    private boolean callsNodePort(Path member) throws Exception {
        int port = ClientContext.load(quorum.resolve("client.yaml"))
                        .endpoints()
                        .getFirst()
                        .httpsPort()
                + 3;
        ChannelCredentials tls = TlsChannelCredentials.newBuilder()
                .keyManager(
                        member.resolve("tls/raft.pem").toFile(),
                        member.resolve("tls/raft.key").toFile())
                .trustManager(quorum.resolve("tls/raft-ca.pem").toFile())
                .build();
        ManagedChannel channel =
                Grpc.newChannelBuilderForAddress("127.0.0.1", port, tls).build();
        try {
            var unused = MemberNodeServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .members(MembersRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    /** The recovered state is in no log, so a member without data must fetch it as a snapshot. */
    private void assertEmptyMemberCatchesUp() throws Exception {
        cli.ok("quorum", "down", "--node", "node-1");
        DurableFiles.deleteTree(quorum.resolve("node-1/data"));
        cli.ok("quorum", "up", "--wait", "180");
        cli.ok("mesh", "peers", "get", "last-write", "--node", "node-1");
    }
}
