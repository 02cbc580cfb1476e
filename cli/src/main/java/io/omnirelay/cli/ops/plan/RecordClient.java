package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RegistryServices;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.api.internal.ListResponses;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ListAuditHeadsRequest;
import io.meshkit.v1.ListRebalancePoliciesRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import io.meshkit.v1.SimulatedMutation;
import io.meshkit.v1.TransactionServiceGrpc;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.common.CallerRights;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.VisibleReads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes records of any importable kind, for import and export. It builds the request for the record's
 * kind, and finds the RPC by the request's type. Thread-safe.
 */
public final class RecordClient {
    private static final PageRequest PAGE =
            PageRequest.newBuilder().setSize(500).build();

    private static final ReadOptions VISIBLE_ONLY =
            ReadOptions.newBuilder().setVisibleOnly(true).build();

    private static final Map<String, MethodDescriptor<Message, Message>> METHODS_BY_REQUEST_TYPE =
            indexByRequestType(RegistryServices.ALL);

    private final MeshKitClient client;
    private final CallSettings settings;
    private final VisibleReads visibleReads;
    private final Supplier<CallerRights> rights;

    private final boolean allowsReadOnly;
    private volatile boolean hasSkippedRights;

    public RecordClient(Session session) {
        this(session, false);
    }

    /** @param allowsReadOnly whether a credential that can only read gets simulations without a check of its rights */
    public RecordClient(Session session, boolean allowsReadOnly) {
        this.allowsReadOnly = allowsReadOnly;
        this.client = session.client();
        this.settings = session.settings();
        this.visibleReads = session.visible();
        this.rights = session::rights;
    }

    @SuppressWarnings("unchecked") // Every RPC of the API has messages as request and response.
    private static Map<String, MethodDescriptor<Message, Message>> indexByRequestType(
            List<ServiceDescriptor> services) {
        Map<String, MethodDescriptor<Message, Message>> byRequest = new HashMap<>();
        for (ServiceDescriptor service : services) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                Message request =
                        (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
                byRequest.put(
                        request.getDescriptorForType().getFullName(), (MethodDescriptor<Message, Message>) method);
            }
        }
        return byRequest;
    }

    /**
     * Fetches the stored record that has the same name as the given one.
     *
     * @param adapter builds the requests for the record's kind
     */
    CompletableFuture<Message> get(RecordAdapter adapter, Message record) {
        return call(adapter.getRequest(record))
                .thenApply(response -> (Message) response.getField(adapter.recordField(response)));
    }

    /** As {@link #get}, but waits for the record. */
    public Message fetch(RecordAdapter adapter, Message record) {
        Message request = adapter.getRequest(record);
        Message response = client.call(methodFor(request), request, settings);
        return (Message) response.getField(adapter.recordField(response));
    }

    /** Sends a mutation with these options. */
    CompletableFuture<Message> send(Message request, MutationOptions options) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("options");
        return call(request.toBuilder().setField(field, options).build());
    }

    /** Returns true if the caller may create records of the kind in batches, and find them as {@link EarlierRuns} does. */
    boolean mayBatch(RecordAdapter adapter) {
        return rights.get().mayCall(TransactionServiceGrpc.getTransactMethod(), adapter.kind())
                && rights.get().mayCall(AuditServiceGrpc.getListAuditHeadsMethod(), adapter.kind());
    }

    /** Lists the audit entries of a kind that the caller may read, without their records, fetching them page by page. */
    Stream<AuditEntry> auditHeads(String kind) {
        ListAuditHeadsRequest request = ListAuditHeadsRequest.newBuilder()
                .setKind(kind)
                .setRead(VISIBLE_ONLY)
                .setPage(PAGE)
                .build();
        return client.pages(AuditServiceGrpc.getListAuditHeadsMethod(), request, settings).stream()
                .flatMap(page -> page.getEntriesList().stream());
    }

    static SimulatedMutation simulated(Message request) {
        return SimulatedMutation.newBuilder()
                .setRpc(Requests.rpcName(request))
                .setRequest(request.toByteString())
                .build();
    }

    /** Asks what the registry would refuse. */
    SimulateMutationsResponse simulate(SimulateMutationsRequest.Builder request, MutationOptions options) {
        var response = (SimulateMutationsResponse) await(call(request.setReason(options.getReason())
                .setChangeTicket(options.getChangeTicket())
                .setAllowReadOnly(allowsReadOnly)
                .build()));
        if (response.getRightsUnchecked()) {
            hasSkippedRights = true;
        }
        return response;
    }

    /** Returns true if a simulation has not checked the caller's rights. */
    public boolean hasSkippedRights() {
        return hasSkippedRights;
    }

    /** Waits for a call, and throws its {@link RegistryException}. */
    static <T> T await(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            throw new RegistryException(detail(e));
        }
    }

    static ErrorDetail detail(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        return cause instanceof RegistryException registryError
                ? registryError.detail()
                : RegistryException.detail(ErrorCode.INTERNAL, String.valueOf(cause), "")
                        .build();
    }

    private CompletableFuture<Message> call(Message request) {
        return client.callAsync(methodFor(request), request, settings);
    }

    private static MethodDescriptor<Message, Message> methodFor(Message request) {
        String name = request.getDescriptorForType().getFullName();
        return Objects.requireNonNull(METHODS_BY_REQUEST_TYPE.get(name), name);
    }

    /** Returns the namespaces in which the registry assigns shard owners, or none if the caller may not list them. */
    public Set<String> balancedNamespaces() {
        ListRebalancePoliciesRequest request = ListRebalancePoliciesRequest.newBuilder()
                .setPage(PAGE)
                .setRead(VISIBLE_ONLY)
                .build();
        try {
            // The policies are not shown to the user, so a limited result needs no note.
            return client.pages(RebalanceServiceGrpc.getListRebalancePoliciesMethod(), request, settings).stream()
                    .flatMap(page -> page.getRebalancePoliciesList().stream())
                    .filter(policy -> policy.getMode() != RebalanceMode.REBALANCE_MODE_MANUAL)
                    .map(RebalancePolicy::getNamespace)
                    .collect(Collectors.toSet());
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            return Set.of();
        }
    }

    /** Returns true if the caller may list at least some records of the kind. */
    public static boolean mayList(CallerRights rights, RecordAdapter adapter) {
        return rights.mayCall(methodFor(adapter.listRequest()), adapter.kind());
    }

    /** Lists about this many records at most, and returns true if the registry has no others of the kind. */
    boolean list(RecordAdapter adapter, long recordsMax, Consumer<Message> consumer) {
        if (!mayList(rights.get(), adapter)) {
            return false;
        }
        Message.Builder request = pagedRequest(adapter).toBuilder();
        request.setField(request.getDescriptorForType().findFieldByName("read"), VISIBLE_ONLY);
        long count = 0;
        boolean isLimited = false;
        for (Message page : client.pages(methodFor(adapter.listRequest()), request.build(), settings)) {
            if (count >= recordsMax) {
                return false;
            }
            isLimited |=
                    ((ReadInfo) page.getField(page.getDescriptorForType().findFieldByName("read_info"))).getLimited();
            for (Object record : ListResponses.records(page)) {
                consumer.accept((Message) record);
                count++;
            }
        }
        return !isLimited;
    }

    /** Lists the records of a kind that the caller may read, in order of name, fetching them page by page. */
    public Stream<? extends Message> listAll(RecordAdapter adapter) {
        return visibleReads.list(methodFor(adapter.listRequest()), pagedRequest(adapter), Message.class);
    }

    private static Message pagedRequest(RecordAdapter adapter) {
        Message request = adapter.listRequest();
        return request.toBuilder()
                .setField(request.getDescriptorForType().findFieldByName("page"), PAGE)
                .build();
    }
}
