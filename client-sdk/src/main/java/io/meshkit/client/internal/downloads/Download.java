package io.meshkit.client.internal.downloads;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallReport;
import io.meshkit.client.CallSettings;
import io.meshkit.client.internal.calls.AttemptPermit;
import io.meshkit.client.internal.calls.CallContext;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.NodeChannel;
import io.meshkit.client.internal.calls.RegionRoute;
import io.meshkit.client.internal.calls.RegionTarget;
import io.meshkit.client.internal.supervision.Backoff;
import io.meshkit.client.internal.threads.Blocking;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs a download in the home region on the caller's thread. It tries other nodes until one has sent a message. */
public final class Download {
    private Download() {}

    /** Passes every message to the consumer; see {@code MeshKitClient.download}. */
    public static <Q extends Message, R extends Message> void run(
            CallContext context,
            MethodDescriptor<Q, R> method,
            Q request,
            CallSettings settings,
            Consumer<R> consumer) {
        RegionRoute route = new RegionRoute(context, RegionTarget.HOME, settings.node());
        NodeChannel pinned = route.pinnedChannel();
        if (pinned == null && settings.node() != null) {
            throw RegistryException.invalid(
                    "no endpoint is known for node " + settings.node(),
                    "Specify the node id of one of the client's endpoints.");
        }
        long timeoutNanos = TimeUnit.NANOSECONDS.convert(settings.deadline());
        long startNanos = System.nanoTime();
        Set<NodeChannel> triedNodes = new HashSet<>();
        RegistryException error = RegistryException.of(
                ErrorCode.NO_QUORUM, "no node can be reached", "To check the quorum, run: omnirelay quorum status");
        try {
            for (int attempt = 1; !context.isClosed() && System.nanoTime() - startNanos < timeoutNanos; attempt++) {
                Metadata headers = Blocking.await(context.headers());
                AttemptPermit permit =
                        pinned == null ? route.router().pickOrStartRound(false, triedNodes) : pinned.tryAcquire();
                if (permit != null) {
                    DownloadStream<Q, R> stream = new DownloadStream<>(
                            permit,
                            timeoutNanos,
                            () -> pinned == null && route.router().hasConfirmedNodeExcept(permit.node()));
                    Failure failure = stream.receive(method, request, headers, consumer);
                    context.notifyCallEnded(new CallReport(
                            String.valueOf(method.getBareMethodName()),
                            stream.info(attempt),
                            failure == null ? stream.lastMessage() : null,
                            failure == null ? null : failure.detail()));
                    if (failure == null) {
                        return;
                    }
                    error = new RegistryException(failure.detail());
                    boolean mayRetry =
                            failure.code().retryable() || route.shouldRetryAfterTlsFailure(permit.node(), failure);
                    if (!mayRetry || !settings.retries() || stream.lastMessage() != null) {
                        break;
                    }
                    triedNodes.add(permit.node());
                }
                TimeUnit.NANOSECONDS.sleep(Backoff.nanos(context.retryPolicy(), attempt - 1));
            }
        } catch (InterruptedException e) {
            throw Blocking.interrupted("a download", e);
        }
        throw error;
    }
}
