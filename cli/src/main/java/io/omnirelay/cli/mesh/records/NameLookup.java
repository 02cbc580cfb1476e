package io.omnirelay.cli.mesh.records;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.internal.ListResponses;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.GetServiceStatusRequest;
import io.meshkit.v1.ListRebalanceStatusRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.ServiceStatus;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WhoAmIRequest;
import io.omnirelay.cli.common.CallerRights;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.kinds.Verb;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fetches the names of records that the caller may see, for completion and suggestions. The user has not requested these
 * calls, so each reads at most one page, all share one deadline, and none is sent that the caller's rights would deny:
 * it would appear in the audit history.
 */
public final class NameLookup {
    static final int PAGE_SIZE = 500;

    /** Any node can answer a local read, even without a leader. */
    private static final ReadOptions READ = ReadOptions.newBuilder()
            .setLevel(ReadLevel.READ_LEVEL_LOCAL)
            .setVisibleOnly(true)
            .build();

    private final Session session;
    private final long deadlineNanos;
    private final CallerRights rights;

    /** @throws io.meshkit.api.RegistryException from this and every method, if a call fails or the time is up */
    public NameLookup(Session session, Duration timeLimit) {
        this.session = session;
        this.deadlineNanos = System.nanoTime() + timeLimit.toNanos();
        this.rights = new CallerRights(call(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance()));
    }

    /**
     * Returns names of the group's records, without their namespace.
     *
     * @param namespace the namespace of shards or workers; otherwise empty
     * @param search a text that the wanted names contain; the result may have others too
     */
    List<String> names(RecordGroup group, String namespace, String search) {
        int prefixLength = namespace.isEmpty() ? 0 : namespace.length() + 1;
        Stream<String> names = firstPage(group, namespace, search)
                .map(record -> RecordKinds.nameOf(record).substring(prefixLength));
        return (group == RecordGroup.SERVICES ? Stream.concat(names, peerRoles()) : names)
                .distinct()
                .toList();
    }

    List<String> namespaces() {
        var method = RebalanceServiceGrpc.getListRebalanceStatusMethod();
        if (!rights.mayCall(method)) {
            return firstPage(RecordGroup.SHARDS, "", "")
                    .map(shard -> ((Shard) shard).getNamespace())
                    .distinct()
                    .toList();
        }
        return call(
                        method,
                        ListRebalanceStatusRequest.newBuilder().setRead(READ).build())
                .getStatusesList()
                .stream()
                .map(RebalanceStatus::getNamespace)
                .toList();
    }

    /** Each role of a peer is a service, even without a service record. */
    private Stream<String> peerRoles() {
        var method = DiscoveryServiceGrpc.getGetServiceStatusMethod();
        return rights.mayCallForAllRecords(method)
                ? call(method, GetServiceStatusRequest.getDefaultInstance()).getServicesList().stream()
                        .map(ServiceStatus::getName)
                : firstPage(RecordGroup.PEERS, "", "")
                        .map(peer -> ((Peer) peer).getRole())
                        .filter(role -> !role.isEmpty());
    }

    @SuppressWarnings("unchecked") // The records of a list are messages.
    private Stream<Message> firstPage(RecordGroup group, String namespace, String search) {
        Verb list = group.descriptor().verb("list");
        if (!rights.mayCall(list.method(), RecordKinds.ofName(group.kind()))) {
            return Stream.empty();
        }
        Message.Builder request = list.newRequest();
        setIfPresent(request, "read", READ);
        setIfPresent(
                request, "page", PageRequest.newBuilder().setSize(PAGE_SIZE).build());
        setIfPresent(request, "namespace", namespace);
        setIfPresent(request, "search", search);
        Message response = call(list.method(), request.build());
        return ((List<Message>) ListResponses.records(response)).stream();
    }

    private static void setIfPresent(Message.Builder request, String name, Object value) {
        Descriptor type = request.getDescriptorForType();
        FieldDescriptor field = type.findFieldByName(name);
        if (field != null) {
            request.setField(field, value);
        }
    }

    private <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
        Duration remaining = Duration.ofNanos(Math.max(deadlineNanos - System.nanoTime(), 1_000_000));
        return session.client().call(method, request, session.settings().withDeadline(remaining));
    }
}
