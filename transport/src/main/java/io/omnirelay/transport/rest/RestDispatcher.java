package io.omnirelay.transport.rest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.omnirelay.transport.Cors;
import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.Problem;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.http.ConcurrentRequests;
import io.omnirelay.transport.http.Exchange;
import io.omnirelay.transport.http.ExchangeHandler;
import io.omnirelay.transport.http.HttpErrors;
import io.omnirelay.transport.http.RequestHead;
import io.omnirelay.transport.internal.OverloadMessages;
import io.omnirelay.transport.internal.call.AdmittedHandler;
import io.omnirelay.transport.json.Suggestions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the REST API. It routes each HTTP request to a plain route (a non-RPC endpoint such as
 * {@code /metrics}) or, by the {@code google.api.http} annotations, to an RPC; negotiates the encodings; applies the
 * timeout and the limit on requests in flight; and starts the call on the executor. It responds to OPTIONS and to
 * unroutable requests itself.
 */
public final class RestDispatcher implements ExchangeHandler {
    /** The method label in metrics for requests that match no RPC or route, which keeps the labels bounded. */
    private static final String UNKNOWN = "unknown";

    /** Finding a similar path can take milliseconds of an I/O thread, and the caller needs no credential for it. */
    private static final int SUGGESTIONS_PER_SECOND = 20;

    private static final String IDENTITY = "identity";
    private static final String BODY_MEDIA_TYPES = MediaTypes.JSON + ", " + MediaTypes.PROTOBUF;
    private static final String PATCH_MEDIA_TYPES = MediaTypes.MERGE_PATCH + ", " + BODY_MEDIA_TYPES;

    private final Router<HttpRuleBinding> router = new Router<>();
    private final PlainRoutes routes;
    private final TransportLimits limits;
    private volatile Cors cors;
    private volatile Duration timeoutDefault;
    private volatile Duration timeoutMax;
    private final TransportEvents events;
    private final Executor executor;
    private final ConcurrentRequests inFlight;
    private final AtomicLong suggestionSecond = new AtomicLong();
    private final AtomicLong suggestionCount = new AtomicLong();

    /**
     * Creates a dispatcher.
     *
     * @param inFlight the limit on concurrent requests, which is shared with gRPC calls
     * @throws IllegalArgumentException if an HTTP rule is malformed, or two rules have the same method and path
     */
    public RestDispatcher(
            Collection<ServerServiceDefinition> services,
            List<Route> plainRoutes,
            TransportLimits limits,
            ConcurrentRequests inFlight,
            Cors cors,
            TransportEvents events,
            Executor executor) {
        this.limits = limits;
        this.cors = cors;
        this.timeoutDefault = limits.requestTimeoutDefault();
        this.timeoutMax = limits.requestTimeoutMax();
        this.inFlight = inFlight;
        this.events = events;
        this.executor = executor;
        this.routes = new PlainRoutes(plainRoutes);
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                for (HttpRuleBinding binding : HttpRuleBinding.of(method)) {
                    router.add(binding.http().method(), binding.http().path(), binding);
                }
            }
        }
    }

    /** Replaces the CORS policy. */
    public void cors(Cors newCors) {
        cors = newCors;
    }

    /** Sets the default and the maximum timeout for new requests. */
    public void requestTimeouts(Duration defaultTimeout, Duration maxTimeout) {
        timeoutDefault = defaultTimeout;
        timeoutMax = maxTimeout;
    }

    @Override
    public void reject(Exchange exchange, Problem problem) {
        newRestExchange(exchange, Encoding.JSON, UNKNOWN).fail(problem);
    }

    private RestExchange newRestExchange(Exchange exchange, Encoding encoding, String method) {
        return new RestExchange(exchange, encoding, method, cors, events);
    }

    @Override
    public void handle(Exchange exchange) {
        try {
            dispatch(exchange);
        } catch (RegistryException e) {
            reject(exchange, Problem.of(e, exchange.head().path(), ""));
        }
    }

    /**
     * Takes an in-flight slot, or rejects the request and returns false. The slot is released when the response is
     * submitted, so that a client cannot hold slots by not reading.
     */
    private boolean acquireInFlightSlot(Exchange exchange) {
        AtomicLong connectionCalls = exchange.client().callsInFlight();
        if (!inFlight.tryBegin(connectionCalls)) {
            reject(exchange, overloaded(OverloadMessages.TOO_MANY_REQUESTS));
            return false;
        }
        exchange.answered().thenRun(() -> inFlight.end(connectionCalls));
        return true;
    }

    private void dispatch(Exchange exchange) {
        RequestHead head = exchange.head();
        Route route = routes.find(head.path());
        if (route != null) {
            serveRoute(exchange, route);
            return;
        }
        // "OPTIONS *" asks about the server as a whole.
        if (head.target().equals("*")) {
            respondToOptions(exchange, Set.of("GET", "POST", "PUT", "PATCH", "DELETE"));
            return;
        }
        Router.Match<HttpRuleBinding> match;
        try {
            match = router.find(head.method().equals("HEAD") ? "GET" : head.method(), head.path());
        } catch (IllegalArgumentException e) {
            reject(exchange, Problem.of(400, ErrorCode.INVALID_REQUEST, "the request path " + e.getMessage(), ""));
            return;
        }
        HttpRuleBinding binding = match.target();
        if (binding != null) {
            dispatchRpc(exchange, binding, match.variables());
        } else if (match.allowedMethods().isEmpty()) {
            reject(
                    exchange,
                    Problem.of(
                            404,
                            ErrorCode.NOT_FOUND,
                            "no resource exists at this path",
                            suggestPath(head.path())
                                    .map(path -> "Did you mean \"" + path + "\"?")
                                    .orElse("See /openapi.json for the available paths.")));
        } else if (head.method().equals("OPTIONS")) {
            respondToOptions(exchange, match.allowedMethods());
        } else {
            rejectMethod(exchange, match.allowedMethods());
        }
    }

    private void serveRoute(Exchange exchange, Route route) {
        String method = exchange.head().method();
        if (route.methods().contains(method.equals("HEAD") ? "GET" : method)) {
            AdmittedHandler admitted = route.handler() instanceof AdmittedHandler handler ? handler : null;
            boolean isHealthCheck = admitted != null && admitted.isHealthCheck();
            if (!isHealthCheck && !acquireInFlightSlot(exchange)) {
                return;
            }
            // Protect the request's memory from eviction while the route runs, until its response is submitted.
            exchange.requestMemory().pin();
            exchange.answered().thenRun(exchange.requestMemory()::markWaitingForClient);
            RestExchange restExchange = newRestExchange(exchange, Encoding.RAW, route.path());
            try {
                (admitted == null ? executor : admitted.executor()).execute(() -> routes.serve(restExchange, route));
            } catch (RejectedExecutionException e) {
                restExchange.fail(overloaded(OverloadMessages.NOT_ACCEPTING));
            }
        } else if (method.equals("OPTIONS")) {
            respondToOptions(exchange, route.methods());
        } else {
            rejectMethod(exchange, route.methods());
        }
    }

    private void dispatchRpc(Exchange exchange, HttpRuleBinding binding, List<String> variables) {
        RequestHead head = exchange.head();
        Encoding bodyEncoding = MediaTypes.requestEncoding(head.headers().get(HttpHeaderNames.CONTENT_TYPE));
        if (bodyEncoding == null && exchange.body().length > 0) {
            rejectUnsupportedMediaType(
                    exchange,
                    Problem.of(
                            415,
                            ErrorCode.INVALID_REQUEST,
                            "unsupported Content-Type \"" + head.headers().get(HttpHeaderNames.CONTENT_TYPE) + "\"",
                            "Send " + MediaTypes.JSON + " or " + MediaTypes.PROTOBUF + "."),
                    head.method().equals("PATCH") ? HttpHeaderNames.ACCEPT_PATCH : HttpHeaderNames.ACCEPT,
                    head.method().equals("PATCH") ? PATCH_MEDIA_TYPES : BODY_MEDIA_TYPES);
            return;
        }
        String contentEncoding = head.headers().get(HttpHeaderNames.CONTENT_ENCODING, IDENTITY);
        if (!contentEncoding.equalsIgnoreCase(IDENTITY) && exchange.body().length > 0) {
            rejectUnsupportedMediaType(
                    exchange,
                    Problem.of(
                            415,
                            ErrorCode.INVALID_REQUEST,
                            "unsupported Content-Encoding \"" + contentEncoding + "\"",
                            "Send the body uncompressed."),
                    HttpHeaderNames.ACCEPT_ENCODING,
                    IDENTITY);
            return;
        }
        List<String> accept = head.headers().getAll(HttpHeaderNames.ACCEPT);
        boolean isFile = binding.http().fileField() != null;
        if (isFile && head.isHttp10()) {
            reject(
                    exchange,
                    Problem.of(
                            400,
                            ErrorCode.INVALID_REQUEST,
                            "HTTP/1.0 cannot show whether a file has arrived completely",
                            "Use HTTP/1.1 or later, also between a proxy and the node."));
            return;
        }
        String streamType = isFile ? MediaTypes.OCTET_STREAM : MediaTypes.EVENT_STREAM;
        // The transport policy knows only two encodings for an RPC, and a file counts as the binary one.
        Encoding streamEncoding = isFile ? Encoding.PROTOBUF : Encoding.JSON;
        Encoding responseEncoding = binding.isServerStreaming()
                ? (MediaTypes.accepts(accept, streamType) ? streamEncoding : null)
                : MediaTypes.responseEncoding(accept);
        if (responseEncoding == null) {
            String supportedTypes =
                    binding.isServerStreaming() ? streamType : MediaTypes.JSON + " or " + MediaTypes.PROTOBUF;
            reject(
                    exchange,
                    Problem.of(
                            406,
                            ErrorCode.INVALID_REQUEST,
                            "this path supports none of the media types in the Accept header",
                            "Set the Accept header to " + supportedTypes + "."));
            return;
        }
        @Nullable Duration timeout = timeout(head, binding);
        start(
                exchange,
                binding,
                binding.method(),
                variables,
                bodyEncoding == null ? Encoding.JSON : bodyEncoding,
                responseEncoding,
                timeout);
    }

    private <Q, R> void start(
            Exchange exchange,
            HttpRuleBinding binding,
            ServerMethodDefinition<Q, R> method,
            List<String> variables,
            Encoding bodyEncoding,
            Encoding responseEncoding,
            @Nullable Duration timeout) {
        // Streams take no in-flight slot, because they may last for days. Their services limit them instead.
        if (!binding.isServerStreaming() && !acquireInFlightSlot(exchange)) {
            return;
        }
        String name = method.getMethodDescriptor().getFullMethodName();
        RestExchange restExchange = newRestExchange(exchange, responseEncoding, name);
        RestCall<Q, R> call = new RestCall<>(
                binding,
                method,
                exchange,
                variables,
                bodyEncoding,
                restExchange.negotiated(),
                reply(binding, restExchange),
                timeout,
                executor);
        call.begin();
    }

    private static RestReply reply(HttpRuleBinding binding, RestExchange restExchange) {
        FieldDescriptor fileField = binding.http().fileField();
        if (fileField != null) {
            return new FileReply(fileField, restExchange);
        }
        return binding.isServerStreaming() ? new EventStreamReply(restExchange) : new UnaryReply(binding, restExchange);
    }

    /** Returns the request's timeout. A stream has none unless the client sets one. */
    private @Nullable Duration timeout(RequestHead head, HttpRuleBinding binding) {
        Duration requestedTimeout = CallHeaders.parseTimeout(head.headers());
        if (binding.isServerStreaming()) {
            return requestedTimeout;
        }
        if (requestedTimeout == null) {
            return timeoutDefault;
        }
        Duration maxTimeout = timeoutMax;
        return requestedTimeout.compareTo(maxTimeout) > 0 ? maxTimeout : requestedTimeout;
    }

    private void respondToOptions(Exchange exchange, Set<String> allowedMethods) {
        HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        String allow = formatAllowHeader(allowedMethods);
        headers.set(HttpHeaderNames.ALLOW, allow);
        if (allowedMethods.contains("PATCH")) {
            headers.set(HttpHeaderNames.ACCEPT_PATCH, PATCH_MEDIA_TYPES);
        }
        cors.preflight(exchange.head().headers(), allow, headers);
        newRestExchange(exchange, Encoding.RAW, UNKNOWN).respond(Status.OK, 204, headers, new byte[0]);
    }

    /** Responds with 415, and with a header that lists what is supported. */
    private void rejectUnsupportedMediaType(Exchange exchange, Problem problem, CharSequence header, String value) {
        HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        headers.set(header, value);
        newRestExchange(exchange, Encoding.JSON, UNKNOWN).fail(problem, headers);
    }

    private void rejectMethod(Exchange exchange, Set<String> allowedMethods) {
        String allow = formatAllowHeader(allowedMethods);
        Problem problem = Problem.of(
                405,
                ErrorCode.INVALID_REQUEST,
                "method " + exchange.head().method() + " is not allowed for this path",
                "Use one of " + allow + ".");
        HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        headers.set(HttpHeaderNames.ALLOW, allow);
        newRestExchange(exchange, Encoding.JSON, UNKNOWN).fail(problem, headers);
    }

    private Optional<String> suggestPath(String path) {
        long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        if (suggestionSecond.getAndSet(second) != second) {
            suggestionCount.set(0);
        }
        if (suggestionCount.incrementAndGet() > SUGGESTIONS_PER_SECOND) {
            return Optional.empty();
        }
        Set<String> knownPaths = new TreeSet<>(router.templates());
        knownPaths.addAll(routes.paths());
        return Suggestions.closest(path, knownPaths);
    }

    private static String formatAllowHeader(Set<String> methods) {
        Set<String> allMethods = new TreeSet<>(methods);
        if (allMethods.contains("GET")) {
            allMethods.add("HEAD");
        }
        allMethods.add("OPTIONS");
        return String.join(", ", allMethods);
    }

    private static Problem overloaded(String message) {
        return Problem.of(HttpErrors.overloaded(message), "", "");
    }
}
