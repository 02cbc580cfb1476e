package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.calls.DownloadSink;
import io.meshkit.server.runtime.calls.RpcHandlers.Download;
import io.meshkit.server.security.access.Revalidation;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One call of an RPC of the kind DOWNLOAD. Its handler runs on a thread of its own, because the transport delivers the
 * call's events one at a time, and the handler waits for them.
 */
final class DownloadCall implements DownloadSink {
    /** Admission control does not report when the caller has room for more responses. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ServerCallStreamObserver<Message> observer;

    private DownloadCall(ServerCallStreamObserver<Message> observer) {
        this.observer = observer;
    }

    static ServerCallHandler<Message, Message> handler(Rpc rpc, Download<Message> download) {
        return ServerCalls.asyncServerStreamingCall((request, responses) -> {
            DownloadCall call = new DownloadCall((ServerCallStreamObserver<Message>) responses);
            Thread thread = Thread.ofVirtual()
                    .name("download")
                    .unstarted(Context.current().wrap(() -> call.run(rpc, download, request)));
            call.observer.setOnReadyHandler(() -> LockSupport.unpark(thread));
            call.observer.setOnCancelHandler(() -> LockSupport.unpark(thread));
            thread.start();
        });
    }

    private void run(Rpc rpc, Download<Message> download, Message request) {
        try {
            download.send(RequestValidator.validate(request, _ -> Optional.empty()), this);
            observer.onCompleted();
        } catch (IOException | RuntimeException | Error e) {
            // Nothing else would end the call.
            ServiceBinder.fail(rpc, observer, e);
        }
    }

    @Override
    public void send(Message message) {
        observer.onNext(message);
    }

    @Override
    public void awaitReady(long nanosMin) {
        long startNanos = System.nanoTime();
        while (true) {
            if (Context.current().isCancelled()) {
                throw RegistryException.of(ErrorCode.DEADLINE_EXCEEDED, "the caller has disconnected", "");
            }
            var unused = Revalidation.current().check();
            long remainingNanos = nanosMin - (System.nanoTime() - startNanos);
            if (remainingNanos <= 0 && observer.isReady()) {
                return;
            }
            LockSupport.parkNanos(remainingNanos > 0 ? Math.min(remainingNanos, POLL_NANOS) : POLL_NANOS);
        }
    }
}
