package io.meshkit.client.internal.calls;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.Reply;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.ListLeasesRequest;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Splits a {@code KeepAlive} or {@code ListLeases} call between two regions. If only part of the registry is
 * replicated, the primary region manages the leases of replicated records and the local region manages the rest. The
 * local region rejects a mixed call and lists the primary's leases, so the call is repeated as two, and their responses
 * are merged.
 */
public final class LeaseSplit {
    private LeaseSplit() {}

    /** Returns the lease ids in the request, or an empty list for other RPCs. */
    public static List<Long> leaseIds(Message request) {
        if (request instanceof KeepAliveRequest keepAlive) {
            return keepAlive.getIdsList();
        }
        return request instanceof ListLeasesRequest list ? list.getIdsList() : List.of();
    }

    /** Returns the ids that the primary manages if the error lists some but not all of them, and otherwise none. */
    static Set<Long> primaryLeaseIds(List<Long> ids, ErrorDetail rejection) {
        Set<Long> primaryIds = new HashSet<>(rejection.getPrimary().getLeaseIdsList());
        primaryIds.retainAll(new HashSet<>(ids));
        return rejection.getPrimary().getWholeRegistry() || primaryIds.containsAll(ids) ? Set.of() : primaryIds;
    }

    /** Like the other overload, but takes the error from the exception of a failed future. */
    public static Set<Long> primaryLeaseIds(List<Long> ids, @Nullable Throwable failure) {
        return failure != null && FutureFailures.unwrap(failure) instanceof RegistryException rejection
                ? primaryLeaseIds(ids, rejection.detail())
                : Set.of();
    }

    /** Makes the call, and repeats it as two calls with a merged response if its leases span regions. */
    public static <Q extends Message, R extends Message> CompletableFuture<Reply<R>> call(
            Q request, Function<Q, CompletableFuture<Reply<R>>> call) {
        List<Long> ids = leaseIds(request);
        CompletableFuture<Reply<R>> combinedCall = call.apply(request);
        CompletableFuture<Reply<R>> mergedResult = combinedCall.exceptionallyCompose(failure -> {
            Set<Long> primaryIds = primaryLeaseIds(ids, failure);
            if (primaryIds.isEmpty()) {
                return combinedCall;
            }
            Map<Boolean, List<Long>> parts = ids.stream().collect(Collectors.partitioningBy(primaryIds::contains));
            return call.apply(withField(request, "ids", parts.getOrDefault(false, List.of())))
                    .thenCombine(
                            call.apply(withField(request, "ids", parts.getOrDefault(true, List.of()))),
                            (localReply, primaryReply) -> {
                                Iterator<?> localStatuses = statuses(localReply.response());
                                Iterator<?> primaryStatuses = statuses(primaryReply.response());
                                List<?> mergedStatuses = ids.stream()
                                        .map(id ->
                                                primaryIds.contains(id) ? primaryStatuses.next() : localStatuses.next())
                                        .toList();
                                return new Reply<>(
                                        withField(localReply.response(), "leases", mergedStatuses),
                                        primaryReply.info());
                            });
        });
        // Unwrap the cause, so that the future fails in the same way as that of a single call.
        CompletableFuture<Reply<R>> result = new CompletableFuture<>();
        var unused = mergedResult.handle((reply, failure) ->
                failure == null ? result.complete(reply) : result.completeExceptionally(failure.getCause()));
        // Pass a cancellation on to the first call.
        var unusedToo = result.whenComplete((reply, failure) -> combinedCall.cancel(false));
        return result;
    }

    private static Iterator<?> statuses(Message response) {
        return ((List<?>) response.getField(response.getDescriptorForType().findFieldByName("leases"))).iterator();
    }

    @SuppressWarnings("unchecked") // A builder of a message builds that message's type.
    private static <M extends Message> M withField(M message, String field, List<?> values) {
        return (M) message.toBuilder()
                .setField(message.getDescriptorForType().findFieldByName(field), values)
                .build();
    }
}
