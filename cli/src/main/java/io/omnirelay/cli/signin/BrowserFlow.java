package io.omnirelay.cli.signin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.FinishSignInRequest;
import io.meshkit.v1.SignInServiceGrpc;
import io.meshkit.v1.SignInTokens;
import io.meshkit.v1.StartSignInRequest;
import io.meshkit.v1.StartSignInResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Signs in with a browser, which the provider redirects to a loopback port of this process (RFC 8252). */
public final class BrowserFlow {
    private static final String PATH = "/callback";
    private static final long WAIT_MINUTES = 10;

    private BrowserFlow() {}

    /**
     * Returns the tokens.
     *
     * @param port the port to listen on, or 0 for a free one
     * @param logouts after the last of these, the person must have entered their password
     * @param showAddress receives the address that the person must open
     * @throws IOException if the port cannot be used
     */
    public static SignInTokens run(
            SignInClient client, int port, Optional<Logouts> logouts, Consumer<String> showAddress)
            throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0);
        // Browsers open connections in advance, which would block a single thread.
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
        try {
            StartSignInResponse started = client.take(
                    SignInServiceGrpc.getStartSignInMethod(),
                    StartSignInRequest.newBuilder()
                            .setRedirectUri(
                                    "http://127.0.0.1:" + server.getAddress().getPort() + PATH)
                            .setReauthenticate(logouts.isPresent())
                            .build());
            String state = started.getFlow().getState();
            BlockingQueue<String> redirects = new LinkedBlockingQueue<>();
            server.createContext(PATH, exchange -> receive(exchange, state, redirects));
            showAddress.accept(SignInClient.requireAddress(started.getUrl()));
            String query = redirects.poll(WAIT_MINUTES, TimeUnit.MINUTES);
            if (query == null) {
                throw RegistryException.of(
                        ErrorCode.UNAUTHENTICATED,
                        "the sign-in was not completed within " + WAIT_MINUTES + " minutes",
                        "Try again. If your browser runs on another machine, run: omnirelay login --device");
            }
            FinishSignInRequest.Builder finish =
                    FinishSignInRequest.newBuilder().setFlow(started.getFlow()).setQuery(query);
            logouts.map(Logouts::asOfNow).ifPresent(finish::setLastLogout);
            return client.take(SignInServiceGrpc.getFinishSignInMethod(), finish.build());
        } finally {
            server.stop(0);
        }
    }

    /** Ignores requests without the state, so that another page or program cannot end the sign-in. */
    private static void receive(HttpExchange exchange, String state, BlockingQueue<String> redirects)
            throws IOException {
        String query = exchange.getRequestURI().getRawQuery();
        boolean isExpected = query != null && List.of(query.split("&")).contains("state=" + state);
        byte[] page = (isExpected
                        ? "You can close this page. The terminal shows the result.\n"
                        : "This address belongs to another sign-in. Open the one that the terminal shows.\n")
                .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("content-type", "text/plain; charset=utf-8");
            exchange.sendResponseHeaders(isExpected ? 200 : 400, page.length);
            exchange.getResponseBody().write(page);
        } finally {
            if (isExpected) {
                redirects.add(query);
            }
        }
    }
}
