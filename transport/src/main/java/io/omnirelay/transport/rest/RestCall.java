package io.omnirelay.transport.rest;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.SecurityLevel;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.meshkit.api.ErrorCode;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.http.Exchange;
import io.omnirelay.transport.internal.OverloadMessages;
import io.omnirelay.transport.internal.call.AbstractCall;
import io.omnirelay.transport.internal.call.ParsedSize;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Presents a REST request as a gRPC {@code ServerCall}, so that the RPC's handler and interceptors run exactly as they
 * do over gRPC. The {@link HttpRuleBinding} (the RPC's mapping to an HTTP path and body) builds the single request
 * message from the HTTP request, and the {@link RestReply} writes the service's output as the HTTP response.
 */
final class RestCall<Q, R> extends AbstractCall<Q, R> {
    private final HttpRuleBinding binding;
    private final Exchange exchange;
    private final List<String> pathVariables;
    private final Encoding bodyEncoding;
    private final RestReply reply;
    private final Attributes attributes;

    RestCall(
            HttpRuleBinding binding,
            ServerMethodDefinition<Q, R> method,
            Exchange exchange,
            List<String> pathVariables,
            Encoding bodyEncoding,
            NegotiatedTransport negotiated,
            RestReply reply,
            @Nullable Duration timeout,
            Executor executor) {
        super(
                method,
                timeout == null
                        ? Context.ROOT.withCancellation()
                        : Context.ROOT.withDeadlineAfter(
                                TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS, exchange.timer()),
                executor,
                exchange.requestMemory());
        this.binding = binding;
        this.exchange = exchange;
        this.pathVariables = pathVariables;
        this.bodyEncoding = bodyEncoding;
        this.reply = reply;
        this.attributes = exchange.head().connection().callAttributes(exchange.client(), negotiated);
    }

    /** Starts the call, passing it the single request and the half-close that a gRPC client would send. */
    void begin() {
        enforceDeadline();
        exchange.ended().thenAccept(this::onExchangeEnded);
        exchange.onWritable(this::signalReady);
        signalReady();
        receive(this::parseRequest);
        halfClose();
        start();
    }

    private void onExchangeEnded(boolean responseSent) {
        if (!responseSent && !isClosed()) {
            reply.onDisconnect();
        }
        // This also cancels the service of a HEAD request for a stream, whose response ends after the headers.
        onTransportEnded(responseSent);
    }

    @SuppressWarnings("unchecked") // The binding's prototype is of the method's own request type.
    private Q parseRequest() {
        byte[] body = exchange.body();
        reserveMemory(
                bodyEncoding == Encoding.JSON
                        ? ParsedSize.ofJson(body)
                        : ParsedSize.ofProtobuf(UnsafeByteOperations.unsafeWrap(body), binding.bodyType()));
        reserveMemory(ParsedSize.ofQuery(exchange.head().query()));
        return (Q) binding.buildRequest(pathVariables, exchange.head(), body, bodyEncoding);
    }

    @Override
    protected Metadata requestHeaders() {
        return CallHeaders.toMetadata(exchange.head().headers());
    }

    @Override
    protected void writeHeaders(Metadata headers) {
        reply.writeHeaders(headers);
    }

    @Override
    protected void writeMessage(R message) {
        reply.writeMessage(message);
    }

    @Override
    protected void writeStatus(Status status, Metadata trailers) {
        if (status.isOk()) {
            reply.succeed(trailers);
        } else {
            reply.fail(status, GrpcErrors.of(status, trailers), trailers);
        }
    }

    @Override
    protected void reset() {
        exchange.abort();
    }

    @Override
    protected StatusRuntimeException unexpectedError(Throwable failure) {
        return GrpcErrors.toGrpc(GrpcErrors.of(failure));
    }

    @Override
    protected StatusRuntimeException executorRejectedError() {
        return overloadedError(OverloadMessages.NOT_ACCEPTING);
    }

    @Override
    protected StatusRuntimeException deadlineExceeded() {
        return GrpcErrors.toGrpc(this.error(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the request did not complete before its deadline",
                        "Retry later, or set a longer timeout with the header " + CallHeaders.TIMEOUT
                                + ", up to the server's maximum.")
                .build());
    }

    @Override
    public void setOnReadyThreshold(int numBytes) {
        exchange.setWritableThreshold(numBytes);
    }

    @Override
    public boolean isReady() {
        return !isClosed() && exchange.isWritable();
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public @Nullable String getAuthority() {
        return exchange.head().headers().get("host");
    }

    @Override
    public SecurityLevel getSecurityLevel() {
        return exchange.head().connection().session() == null
                ? SecurityLevel.NONE
                : SecurityLevel.PRIVACY_AND_INTEGRITY;
    }
}
