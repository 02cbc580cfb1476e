package io.omnirelay.agent.consul;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.dns.DnsListener;
import io.meshkit.dns.DnsResponder;
import io.omnirelay.agent.consul.http.PassedRequests;
import io.omnirelay.agent.consul.http.Upstream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The agent's DNS server. During a migration, it passes on the queries that only Consul can answer. Thread-safe. */
final class ConsulDns implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 256;
    private static final int OPEN_QUERIES_MAX = 1024;

    /** Leaves room for the other queries while Consul hangs, and ends a loop between the two servers. */
    private static final int PASSED_QUERIES_MAX = 128;

    /** Load balancers ask for large responses, and usually over the loopback interface. */
    private static final int UDP_BYTES_MAX = 8192;

    private final ConsulZone zone;
    private final DnsResponder responder;
    private final @Nullable OldConsul oldConsul;
    private final Consumer<String> log;
    private final Semaphore passing = new Semaphore(PASSED_QUERIES_MAX);

    /** A query can wait for the registry or for Consul, so it must not run on an event loop. */
    private final ExecutorService workers = new ThreadPoolExecutor(
            0,
            OPEN_QUERIES_MAX,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofVirtual().name("consul-dns").factory());

    private final DnsListener listener;
    private volatile @Nullable InetSocketAddress consulAddress;

    ConsulDns(
            InetSocketAddress address,
            ConsulZone zone,
            RegistryCache registry,
            @Nullable OldConsul oldConsul,
            Consumer<String> log) {
        this.zone = zone;
        this.oldConsul = oldConsul;
        this.log = log;
        responder = new DnsResponder(zone, UDP_BYTES_MAX, () -> oldConsul != null || registry.isAccepted(), _ -> {});
        try {
            listener = DnsListener.start(
                    address.getHostString(), address.getPort(), CONNECTIONS_MAX, workers, this::respond);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "cannot serve Consul's DNS names: " + e.getMessage(),
                    "Set --consul-dns to an address of this machine and a free port (one below 1024 may need root). If"
                            + " Consul is using this port, restart Consul with -dns-port 18600.",
                    e);
        }
    }

    private Optional<byte[]> respond(byte[] wire, boolean isUdp, InetAddress client, InetAddress server) {
        if (oldConsul != null) {
            Message query = DnsResponder.parse(wire);
            if (query != null
                    && query.getQuestion() != null
                    && !query.getHeader().getFlag(Flags.QR)
                    && Type.isRR(query.getQuestion().getType())
                    && zone.needsConsul(query.getQuestion().getName())) {
                try {
                    InetSocketAddress address = consulAddress(oldConsul);
                    if (address != null) {
                        return Optional.of(passOn(query, isUdp, address, oldConsul.passed()));
                    }
                } catch (IOException | RuntimeException e) {
                    consulAddress = null;
                    log.accept(
                            "failed to forward a DNS query to the old Consul agent, so the client gets" + " SERVFAIL: "
                                    + e.getMessage() + "; check that Consul is running and answers DNS queries");
                    query.getHeader().setFlag(Flags.QR);
                    query.getHeader().setRcode(Rcode.SERVFAIL);
                    return Optional.of(query.toWire());
                }
            }
        }
        return responder.respond(wire, isUdp, client, server);
    }

    private byte[] passOn(Message query, boolean isUdp, InetSocketAddress address, PassedRequests passed)
            throws IOException {
        if (!passing.tryAcquire()) {
            throw new IOException("the limit of " + PASSED_QUERIES_MAX + " pending queries was reached");
        }
        Name name = query.getQuestion().getName();
        String kind = "DNS " + (zone.contains(name) ? name.canonicalize() : "names in other domains");
        try (PassedRequests.Call call = passed.begin(kind, "Only Consul can resolve " + name)) {
            SimpleResolver resolver = new SimpleResolver(address);
            resolver.setTimeout(Upstream.CALL_TIMEOUT);
            // The response must have the size that the client has asked for.
            resolver.setTCP(!isUdp);
            resolver.setIgnoreTruncation(true);
            resolver.setEDNS((OPTRecord) null);
            Message response = resolver.send(query);
            // A prepared query has no answer while it has no healthy instance, but its client still needs Consul.
            if (response.getRcode() != Rcode.NOERROR && !kind.contains(".query.")) {
                call.discard();
            }
            return response.toWire();
        } finally {
            passing.release();
        }
    }

    /** Returns where Consul serves DNS, or null if it does not. */
    private @Nullable InetSocketAddress consulAddress(OldConsul consul) throws IOException {
        InetSocketAddress address = consulAddress;
        if (address == null) {
            address = new Fields(new Fields(consul.fetch("/v1/agent/self")).object("DebugConfig"))
                    .texts("DNSAddrs").stream()
                            .map(URI::create)
                            .map(url -> new InetSocketAddress(
                                    InetAddress.ofLiteral(url.getHost()).isAnyLocalAddress()
                                            ? consul.host()
                                            : url.getHost(),
                                    url.getPort()))
                            .findFirst()
                            .orElse(null);
            consulAddress = address;
        }
        return address;
    }

    @Override
    public void close() {
        listener.close();
        workers.shutdownNow();
    }
}
