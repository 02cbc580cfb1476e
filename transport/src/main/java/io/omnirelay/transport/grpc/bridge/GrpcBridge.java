package io.omnirelay.transport.grpc.bridge;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.grpc.wire.GrpcHeaders;
import io.omnirelay.transport.http.ConcurrentRequests;
import io.omnirelay.transport.http.ConnectionInfo;
import io.omnirelay.transport.http.StreamProtocol;
import io.omnirelay.transport.internal.call.ClientPools;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves gRPC on the HTTPS port, over HTTP/2 and HTTP/3, without grpc-java's own server. It recognizes a gRPC request
 * by its content type and creates a {@link GrpcStream} to handle it, and holds the methods and limits that all those
 * streams share. Thread-safe.
 *
 * @param methods the methods by their full names, with their interceptors already applied
 * @param inFlight the limit on concurrent requests, which is shared with REST
 * @param pools the memory budget for request messages
 */
public record GrpcBridge(
        Map<String, ServerMethodDefinition<?, ?>> methods,
        TransportLimits limits,
        ConcurrentRequests inFlight,
        ClientPools pools,
        TransportEvents events,
        Executor executor)
        implements StreamProtocol {
    /** Returns the methods of the services by their full names. */
    public static Map<String, ServerMethodDefinition<?, ?>> methodsOf(Collection<ServerServiceDefinition> services) {
        Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                methods.put(method.getMethodDescriptor().getFullMethodName(), method);
            }
        }
        return methods;
    }

    /** Returns true if the request is well-formed and has a gRPC content type. */
    @Override
    public boolean takes(HttpRequest request) {
        String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE);
        return type != null && request.decoderResult().isSuccess() && GrpcHeaders.isGrpc(type);
    }

    @Override
    public ChannelHandler handler(ConnectionInfo connection, Consumer<ChannelHandlerContext> onEarlyResponse) {
        return new GrpcStream(this, connection, onEarlyResponse);
    }

    /** Returns the method for a path of the form {@code /service/method}, or null. */
    @Nullable
    ServerMethodDefinition<?, ?> findMethod(String path) {
        return path.startsWith("/") ? methods.get(path.substring(1)) : null;
    }
}
