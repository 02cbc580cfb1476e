package io.meshkit.client.xds;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.InternalConfigSelector;
import io.grpc.LoadBalancer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/**
 * Warns, at most once a minute, that the registry refuses the xDS client's credential. grpc-java logs that only at
 * debug level, and keeps calling the last endpoints that it received. Thread-safe.
 */
final class RefusalLogger implements ClientInterceptor {
    private static final System.Logger LOG = System.getLogger(RefusalLogger.class.getName());
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private long nextWarningNanos = System.nanoTime();

    /** Returns the attributes with which a name resolver installs this interceptor, since gRPC builds the channel. */
    Attributes asAttributes(Object serviceConfig) {
        InternalConfigSelector selector = new InternalConfigSelector() {
            @Override
            public Result selectConfig(LoadBalancer.PickSubchannelArgs call) {
                return Result.newBuilder()
                        .setConfig(serviceConfig)
                        .setInterceptor(RefusalLogger.this)
                        .build();
            }
        };
        return Attributes.newBuilder().set(InternalConfigSelector.KEY, selector).build();
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                warnIfRefused(status);
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }
        };
    }

    private synchronized void warnIfRefused(Status status) {
        boolean refused =
                status.getCode() == Status.Code.UNAUTHENTICATED || status.getCode() == Status.Code.PERMISSION_DENIED;
        long nowNanos = System.nanoTime();
        if (refused && nowNanos - nextWarningNanos >= 0) {
            nextWarningNanos = nowNanos + INTERVAL_NANOS;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The xDS client's credential was refused or could not be read, so endpoints are not being updated: "
                            + status.getDescription() + ". If this repeats, check the credential with omnirelay mesh"
                            + " whoami, and replace its files or grant it ResolveService. No restart is needed.");
        }
    }
}
