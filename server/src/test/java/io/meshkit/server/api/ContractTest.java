package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Queries;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.server.api.backup.Backups;
import io.meshkit.server.api.watch.WatchLimits;
import io.meshkit.server.api.watch.WatchRpcHandlers;
import io.meshkit.server.discovery.ServiceStatuses;
import io.meshkit.server.leader.config.ReportHandlers;
import io.meshkit.server.leader.leases.LeaseRpcHandlers;
import io.meshkit.server.leader.replication.ReplicationRpcHandlers;
import io.meshkit.server.node.reload.ReloadRpcHandlers;
import io.meshkit.server.observe.capacity.CapacityRpcHandlers;
import io.meshkit.server.observe.probes.ProbeRpcHandlers;
import io.meshkit.server.quorum.certificates.AuthorityRpcHandlers;
import io.meshkit.server.quorum.clocks.ClockRepair;
import io.meshkit.server.quorum.damage.ScrubRpcHandlers;
import io.meshkit.server.quorum.members.MemberRpcHandlers;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Command;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every RPC of the contract has a rule and somebody who answers it. */
class ContractTest {

    private static final WatchLimits WATCH_LIMITS = new WatchLimits(4_096, 32 << 20, 4, Duration.ofSeconds(10));
    private final FakeReplica replica = new FakeReplica();

    static List<Rpc> verbs() {
        return Contract.rpcs();
    }

    private static Message request(Rpc verb) {
        return ((PrototypeMarshaller<Message>) verb.method().getRequestMarshaller()).getMessagePrototype();
    }

    @ParameterizedTest
    @MethodSource("verbs")
    void verb_each_hasAHandler(Rpc verb) {
        Message request = request(verb);
        switch (verb.kind()) {
            case VERB_KIND_MUTATION -> {
                // What concerns the caller alone, a join, is for any authenticated caller.
                assertThat(verb.access().openToAllCallers() || verb.scope().getNumber() >= Scope.SCOPE_OPERATE_VALUE)
                        .isTrue();
                Command command = Commands.withRequestId(Commands.wrap(request, "tester"), "r1");
                assertThat(Commands.responsePrototype(command).getDescriptorForType())
                        .isEqualTo(verb.responsePrototype().getDescriptorForType());
                try (StoreSnapshot view = replica.snapshot()) {
                    assertThat(new RegistryStateMachine()
                                    .dryRun(view, command, 1)
                                    .getOutcomeCase()
                                    .getNumber())
                            .isPositive();
                }
            }
            case VERB_KIND_READ -> {
                ReadInfoFields.of(
                        request.getDescriptorForType(), verb.responsePrototype().getDescriptorForType());
                try (StoreSnapshot view = replica.snapshot()) {
                    assertThat(Queries.execute(view, request)).isNotNull();
                }
            }
            case VERB_KIND_NODE -> assertThat(nodeVerbs().hasHandler(request)).isTrue();
            case VERB_KIND_DOWNLOAD ->
                assertThat(nodeVerbs().downloadOf(request)).isNotNull();
            case VERB_KIND_WATCH -> {
                Check check = new Check();
                assertThat(WatchFilter.of(request, check)).isNotNull();
                assertThat(check.error()).isEmpty();
                assertThat(request.getDescriptorForType().findFieldByName("read"))
                        .isNotNull();
                assertThat(request.getDescriptorForType().findFieldByName("watch"))
                        .isNotNull();
            }
            case VERB_KIND_UNSPECIFIED, UNRECOGNIZED -> throw new AssertionError(verb + " has no kind");
        }
    }

    private RpcHandlers nodeVerbs() {
        RpcHandlers all = new RpcHandlers();
        new StatusRpcHandlers(replica, null, null, null, NodeClock.system()).addTo(all);
        new LeaseRpcHandlers(replica, null, null, null, null).addTo(all);
        new MemberRpcHandlers(replica, null, null, null, null).addTo(all);
        new AccessRpcHandlers(null, null).addTo(all);
        new SimulationRpcHandlers(null, null).addTo(all);
        new ApprovalRpcHandlers(null, null, null, null).addTo(all);
        new ReplicationRpcHandlers(null, null, null, null, null).addTo(all);
        new CapacityRpcHandlers(replica, null, null, null, null, () -> 0, () -> 0, null).addTo(all);
        new ReloadRpcHandlers("n", null).addTo(all);
        new ProbeRpcHandlers(null).addTo(all);
        new ScrubRpcHandlers(null).addTo(all);
        new ClockRepair(null, null, null, null).addTo(all);
        new AuthorityRpcHandlers(null, null, null, null).addTo(all);
        new ServiceStatuses("n", null, null, null, null, null).addTo(all);
        new ReportHandlers(null, null, null, null, null, null, null, null).addTo(all);
        new Backups(null, "", null, null).addTo(all);
        return all;
    }

    @Test
    void bind_everyService_succeeds() {
        ServiceBinder services = new ServiceBinder(
                null,
                null,
                nodeVerbs(),
                service -> new WatchRpcHandlers(null, () -> WATCH_LIMITS, replica, null, null, "", () -> 1_000)
                        .bind(service),
                () -> 1_000);

        assertThat(services.bind().stream().mapToInt(s -> s.getMethods().size()).sum())
                .isEqualTo(Contract.rpcs().size());
    }

    @Test
    void services_everyServiceOfTheContractsFiles_isListed() {
        Set<String> listed =
                Contract.SERVICES.stream().map(ServiceDescriptor::getName).collect(Collectors.toSet());
        Set<String> written = new HashSet<>();
        for (FileDescriptor file : filesOfTheContract()) {
            file.getServices().forEach(service -> written.add(service.getFullName()));
        }

        assertThat(listed).isEqualTo(written);
    }

    @Test
    void scopes_everythingThatClientsMayCall_needsOne() {
        assertThat(Contract.rules())
                .hasSize(Contract.all().stream()
                        .mapToInt(service -> service.getMethods().size())
                        .sum())
                .allSatisfy((method, rule) -> assertThat(rule.scope()).isNotEqualTo(Scope.SCOPE_UNSPECIFIED))
                .hasEntrySatisfying(
                        "omnirelay.mesh.control.v1.ShardControlService/Watch",
                        rule -> assertThat(rule.scope()).isEqualTo(Scope.SCOPE_READ));
    }

    private static Set<FileDescriptor> filesOfTheContract() {
        Deque<FileDescriptor> open = new ArrayDeque<>();
        for (ServiceDescriptor service : Contract.SERVICES) {
            open.add(((ProtoFileDescriptorSupplier) service.getSchemaDescriptor()).getFileDescriptor());
        }
        Set<FileDescriptor> files = new HashSet<>();
        while (!open.isEmpty()) {
            FileDescriptor file = open.pop();
            if (file.getPackage().equals("meshkit.v1") && files.add(file)) {
                open.addAll(file.getDependencies());
            }
        }
        return files;
    }

    @Test
    void verbs_readVerbs_needAtMostRead_exceptForTheHashesOfTokens() {
        assertThat(verbs())
                .filteredOn(verb -> verb.kind() == VerbKind.VERB_KIND_READ && !Scopes.atMostRead(verb.scope()))
                .extracting(Rpc::name)
                .containsExactly("ListCredentialHashes");
    }

    private static final class Scopes {
        static boolean atMostRead(Scope scope) {
            return scope == Scope.SCOPE_OBSERVE || scope == Scope.SCOPE_READ;
        }
    }
}
