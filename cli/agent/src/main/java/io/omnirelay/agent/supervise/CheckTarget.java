package io.omnirelay.agent.supervise;

import io.meshkit.probes.ProbeParams;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The host and port that a health check connects to. All addresses of the host are tried with staggered, overlapping
 * attempts ("Happy Eyeballs", RFC 8305).
 *
 * @param timeout the check's timeout, within which every address is tried
 */
record CheckTarget(String host, int port, Duration timeout) {
    private static final long ATTEMPT_DELAY_MS = 200;
    private static final InetAddress LOOPBACK_4 = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress LOOPBACK_6 = InetAddress.ofLiteral("::1");

    /** Takes the target from the check's {@code address} parameter. */
    static CheckTarget ofAddress(ProbeParams params) {
        CheckUrl url = CheckUrl.parse("tcp://" + params.required("address"));
        if (url.port() < 0) {
            throw new IllegalArgumentException("params.address must be host:port");
        }
        return new CheckTarget(url.host(), url.port(), params.timeout());
    }

    /**
     * Resolves the host. As in curl, localhost and its subdomains have both loopback addresses, whatever the hosts file
     * says. A wildcard address is replaced with the loopback address.
     */
    List<InetAddress> addresses() throws UnknownHostException {
        String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        boolean isLocalhost = name.equals("localhost") || name.endsWith(".localhost");
        Set<InetAddress> addresses = new LinkedHashSet<>();
        try {
            if (!name.endsWith(".localhost")) {
                for (InetAddress address : InetAddress.getAllByName(host)) {
                    InetAddress loopback = address instanceof Inet6Address ? LOOPBACK_6 : LOOPBACK_4;
                    addresses.add(address.isAnyLocalAddress() ? loopback : address);
                }
            }
        } catch (UnknownHostException e) {
            if (!isLocalhost) {
                throw new UnknownHostException("cannot resolve the host name " + host);
            }
        }
        if (isLocalhost) {
            addresses.addAll(List.of(LOOPBACK_4, LOOPBACK_6));
        }
        return List.copyOf(addresses);
    }

    /** Waits until an address accepts, all have failed, or the thread is interrupted. */
    Socket connect() throws IOException, InterruptedException {
        return connect(addresses());
    }

    Socket connect(List<InetAddress> addresses) throws IOException, InterruptedException {
        List<SocketChannel> attempts = new ArrayList<>();
        try {
            SocketChannel connectedChannel = firstToConnect(addresses, attempts);
            connectedChannel.configureBlocking(true);
            attempts.remove(connectedChannel);
            return connectedChannel.socket();
        } finally {
            for (SocketChannel attempt : attempts) {
                attempt.close();
            }
        }
    }

    private SocketChannel firstToConnect(List<InetAddress> addresses, List<SocketChannel> attempts)
            throws IOException, InterruptedException {
        long pauseMs = Math.clamp(timeout.toMillis() / (2L * addresses.size()), 1, ATTEMPT_DELAY_MS);
        String firstError = null;
        try (Selector selector = Selector.open()) {
            while (attempts.size() < addresses.size() || attempts.stream().anyMatch(SocketChannel::isOpen)) {
                try {
                    if (attempts.size() < addresses.size()) {
                        SocketChannel attempt = SocketChannel.open();
                        InetSocketAddress address = new InetSocketAddress(addresses.get(attempts.size()), port);
                        attempts.add(attempt);
                        if (begin(attempt, address, selector)) {
                            return attempt;
                        }
                    }
                    selector.selectedKeys().clear();
                    selector.select(pauseMs);
                    for (SelectionKey key : selector.selectedKeys()) {
                        // An attempt that fails closes its channel.
                        if (key.channel() instanceof SocketChannel attempt && attempt.finishConnect()) {
                            return attempt;
                        }
                    }
                } catch (IOException e) {
                    firstError = firstError == null ? e.getMessage() : firstError;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        }
        throw new ConnectException("cannot connect to " + host + " port " + port + ": " + firstError);
    }

    /** Starts a non-blocking connect, and returns true if it completed at once. */
    private static boolean begin(SocketChannel attempt, InetSocketAddress address, Selector selector)
            throws IOException {
        try {
            attempt.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT);
            return attempt.connect(address);
        } catch (UnsupportedAddressTypeException e) {
            attempt.close();
            throw new IOException("IPv6 is not available", e);
        }
    }
}
