package io.meshkit.bench.systems;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One HTTP/1.1 connection to a Consul agent on this machine, which reconnects after a failure. The JDK's client cannot
 * give each of thousands of instances its own connection without a platform thread for each. Thread-safe; requests run
 * one at a time, and interrupting a virtual thread ends its request.
 */
public final class ConsulConnection implements AutoCloseable {
    /** The same as for the other systems in the fleet workload. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** Longer than the five minutes, plus jitter, for which Consul holds a blocking query. */
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(6);

    /** Parsing whole responses would take CPU time from the servers, which share this machine. */
    private static final Pattern SERVICE_ID = Pattern.compile("\"ServiceID\":\"([^\"]+)\"");

    /** A response with a status other than 200. */
    static final class StatusException extends IOException {
        private static final long serialVersionUID = 1L;
        final int status;

        StatusException(int status, String body) {
            super("Consul responded with " + status + ": " + body);
            this.status = status;
        }
    }

    private record Response(int status, String index, String body) {}

    private final List<Integer> ports;
    private volatile Socket socket = new Socket();

    /** Creates a connection that, on first use, goes to the first of these ports that accepts it. */
    public ConsulConnection(List<Integer> ports) {
        this.ports = new ArrayList<>(ports);
    }

    /** Connects if necessary, and returns the agent's port. */
    private int connect() throws IOException {
        if (socket.isConnected() && !socket.isClosed()) {
            return socket.getPort();
        }
        for (int port : ports) {
            socket = new Socket();
            try {
                socket.connect(new InetSocketAddress("127.0.0.1", port), (int) CALL_TIMEOUT.toMillis());
                socket.setTcpNoDelay(true);
                return port;
            } catch (IOException e) {
                close();
            }
        }
        throw new IOException("no Consul agent accepts a connection on the ports " + ports);
    }

    /** Sends a request with an ASCII body, and returns the body of the response. */
    String call(String method, String path, String body) throws IOException {
        return exchange(method, path, body, CALL_TIMEOUT).body();
    }

    /**
     * Repeats a blocking query for a service's passing instances until it fails.
     *
     * @param stale whether a follower may answer without asking the leader
     * @param onResult receives the ids of the instances, each of which must have a check
     */
    public void watchPassing(String service, boolean stale, Consumer<Set<String>> onResult) throws IOException {
        String path = "/v1/health/service/" + service + "?passing" + (stale ? "&stale" : "") + "&index=";
        String index = "0";
        while (true) {
            Response response = exchange("GET", path + index, "", QUERY_TIMEOUT);
            index = response.index();
            onResult.accept(SERVICE_ID
                    .matcher(response.body())
                    .results()
                    .map(match -> match.group(1))
                    .collect(Collectors.toSet()));
        }
    }

    private synchronized Response exchange(String method, String path, String body, Duration timeout)
            throws IOException {
        String request = method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1:" + connect() + "\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
        Response response;
        try {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            response = readResponse(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException e) {
            // A dying agent can still accept connections, so the next call tries it last.
            Collections.rotate(ports, -1 - ports.indexOf(socket.getPort()));
            close();
            throw e;
        }
        if (response.status() != 200) {
            throw new StatusException(response.status(), response.body());
        }
        return response;
    }

    private static Response readResponse(InputStream in) throws IOException {
        int status = Integer.parseInt(readLine(in).split(" ", 3)[1]);
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            String[] header = line.split(":", 2);
            headers.put(header[0], header[1].strip());
        }
        StringBuilder body = new StringBuilder();
        if (headers.containsKey("Transfer-Encoding")) {
            int chunkBytes;
            do {
                chunkBytes = Integer.parseInt(readLine(in), 16);
                body.append(read(in, chunkBytes));
                in.skipNBytes("\r\n".length());
            } while (chunkBytes > 0);
        } else {
            body.append(read(in, Integer.parseInt(headers.getOrDefault("Content-Length", "0"))));
        }
        return new Response(status, headers.getOrDefault("X-Consul-Index", "0"), body.toString());
    }

    private static String read(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("Consul closed the connection");
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("Consul closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is not used again.
        }
    }
}
