package io.omnirelay.cli.report;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.subethamail.smtp.server.SMTPServer;

/** A webhook and a mail server on loopback. The webhook fails its first request. */
public final class Inbox implements AutoCloseable {
    public final BlockingQueue<String> posts = new LinkedBlockingQueue<>();
    public final BlockingQueue<String> mails = new LinkedBlockingQueue<>();

    private final HttpServer web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final SMTPServer smtp = SMTPServer.port(0)
            .bindAddress(InetAddress.ofLiteral("127.0.0.1"))
            .hostName("localhost")
            .messageHandler((context, from, to, data) -> mails.add(new String(data, StandardCharsets.UTF_8)))
            .build();

    public Inbox() throws IOException {
        AtomicBoolean up = new AtomicBoolean();
        web.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(up.getAndSet(true) && posts.add(body) ? 204 : 503, -1);
            exchange.close();
        });
        web.start();
        smtp.start();
    }

    /** The value of notify. */
    public String yaml() {
        return "{webhooks: ['http://127.0.0.1:" + web.getAddress().getPort() + "/secret'], mail: {server: '127.0.0.1:"
                + smtp.getPortAllocated() + "', from: a@example.org, to: [b@example.org], plaintext: true}}";
    }

    @Override
    public void close() {
        web.stop(0);
        smtp.stop();
    }
}
