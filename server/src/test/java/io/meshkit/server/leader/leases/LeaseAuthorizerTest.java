package io.meshkit.server.leader.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.leadership.LeadershipKind;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.quorum.proposals.LeaderEvents;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.TestAccess;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DeregisterPeerRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.SeedAccessRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A narrowed team keeps its own peers alive, and no others. */
class LeaseAuthorizerTest {
    private static final RpcRule KEEP_ALIVE =
            Rpc.of(LeaseServiceGrpc.getKeepAliveMethod()).access();
    private static final Caller ROOT =
            new Caller("root", Credential.newBuilder().setMethod("test").build());
    private static final Caller TEAM =
            new Caller("team", Credential.newBuilder().setMethod("test").build());

    private final FakeReplica replica = new FakeReplica();
    private final LeaseAuthorizer.OwnerChecks checks = new LeaseAuthorizer.OwnerChecks(replica);
    private int requests;

    private void apply(Message request) {
        CommandOutcome outcome = replica.apply(Commands.withRequestId(Commands.wrap(request, ROOT), "r-" + ++requests));
        assertThat(outcome.getRejection().getMessage()).isEmpty();
    }

    /** Leases are numbered in the order of registration. */
    private void register(String peer, String cluster) {
        apply(RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId(peer).setClusterId(cluster))
                .setLeaseTtl(Durations.fromSeconds(10))
                .build());
    }

    private void registerLarge(String role) {
        Peer.Builder peer = Peer.newBuilder().setId("large").setRole(role);
        peer.getMetaBuilder().putAnnotations("note", "x".repeat(4_096));
        apply(RegisterPeerRequest.newBuilder().setPeer(peer).build());
    }

    private boolean allows(Caller caller, RecordRef<?> owner, Consumer<byte[]> onRead) {
        try (StoreSnapshot snapshot = replica.snapshot()) {
            StoreView view = new StoreView() {
                @Override
                public byte[] get(Table table, byte[] key) {
                    onRead.accept(key);
                    return snapshot.get(table, key);
                }

                @Override
                public Cursor scan(Table table, byte[] from, byte[] to) {
                    return snapshot.scan(table, from, to);
                }

                @Override
                public Cursor scanDescending(Table table, byte[] from, byte[] to) {
                    return snapshot.scanDescending(table, from, to);
                }
            };
            return checks.startCall(view, TestAccess.state(replica).grants(caller), KEEP_ALIVE, 0)
                            .check(owner)
                    == null;
        }
    }

    @Test
    void largeOwner_isReadOncePerVersion_andALockNever() {
        replica.raiseToNewestFeatureLevel();
        replica.listen(checks);
        SeedAccessRequest.Builder seed = SeedAccessRequest.newBuilder();
        seed.addBindingsBuilder().setPrincipal("root").setRole("mesh.admin");
        seed.addBindingsBuilder().setPrincipal("team").setRole("mesh.operate").addPeerRoles("shop");
        seed.addBindingsBuilder().setPrincipal("job").setRole("mesh.lock").addLocks("report");
        replica.apply(Commands.withRequestId(Commands.wrapAsSystem(seed.build(), "meshkit:upkeep"), "seed"));
        Caller job = new Caller("job", TEAM.credential());
        registerLarge("shop");
        RecordRef<Peer> peer = PeerKind.PEER.ref("large");
        List<byte[]> reads = new ArrayList<>();

        assertThat(allows(job, LeadershipKind.LEADERSHIP.ref("report"), reads::add))
                .isTrue();
        assertThat(allows(TEAM, peer, reads::add)).isTrue();
        assertThat(allows(TEAM, peer, reads::add)).isTrue();
        assertThat(reads).hasSize(1);

        assertThat(allows(job, LeadershipKind.LEADERSHIP.ref("billing"), reads::add))
                .isFalse();
        assertThat(allows(job, peer, reads::add)).isFalse();
        apply(DeregisterPeerRequest.newBuilder().setId("large").build());
        registerLarge("pay");
        assertThat(allows(TEAM, peer, reads::add)).isFalse();
    }

    @Test
    void keepAlive_ofANarrowedTeam_isForItsOwnPeers() {
        replica.apply(Commands.withRequestId(
                Commands.wrapAsSystem(
                        SeedAccessRequest.newBuilder()
                                .addBindings(Binding.newBuilder()
                                        .setPrincipal("root")
                                        .setRole("mesh.admin"))
                                .addBindings(Binding.newBuilder()
                                        .setPrincipal("team")
                                        .setRole("mesh.operate")
                                        .addClusters("eu"))
                                .build(),
                        "meshkit:upkeep"),
                "seed"));
        apply(CreateClusterRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder().setChangeTicket("CHG-1"))
                .setCluster(Cluster.newBuilder().setId("eu").setRegion("eu").addOwners("x"))
                .build());
        register("own", "eu");
        register("other", "");
        AccessState access = TestAccess.state(replica);
        ReadBarrier barrier =
                new ReadBarrier(replica, null, new LeaderRetry(replica, new LeaderEvents(replica), () -> 100));
        LeaseAuthorizer rights = new LeaseAuthorizer(access, replica, barrier, TestAccess.denials(), checks);
        Principal team = new Principal(access.grants(TEAM));
        Deadline deadline = Deadline.inMs(5_000);

        assertThatCode(() -> rights.authorize(team, KEEP_ALIVE, List.of(1L), deadline))
                .doesNotThrowAnyException();
        Set<Long> unchecked = rights.authorize(team, KEEP_ALIVE, List.of(1L, 99L), deadline);
        LeaseStatus.Builder alive =
                LeaseStatus.newBuilder().setState(LeaseState.LEASE_STATE_ALIVE).setName("name");
        assertThat(LeaseAuthorizer.hideUnchecked(
                        List.of(alive.setId(1).build(), alive.setId(99).build()), unchecked))
                .as("a lease that is granted after the check is not shown")
                .extracting(LeaseStatus::getName)
                .containsExactly("name", "");
        assertThat(catchThrowableOfType(
                                RegistryException.class,
                                () -> rights.authorize(team, KEEP_ALIVE, List.of(1L, 2L), deadline))
                        .code())
                .isEqualTo(ErrorCode.FORBIDDEN);
        assertThatCode(() ->
                        rights.authorize(new Principal(access.grants(ROOT)), KEEP_ALIVE, List.of(1L, 2L), deadline))
                .doesNotThrowAnyException();
    }
}
