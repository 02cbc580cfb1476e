package io.meshkit.server.discovery.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.dns.DnsResponder;
import io.meshkit.server.discovery.Catalog;
import io.meshkit.server.discovery.TestCatalog;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** DNS queries, which anybody can send. */
public final class DnsFuzzTest extends FuzzTargets {

    private static final int UDP_BYTES_MAX = 1_232;

    /** The responder turns an exception into SERVFAIL, so that code is a finding too. */
    private static void ask(DnsResponder responder, byte[] wire) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        byte[] response = responder.respond(wire, true, loopback, loopback).orElse(null);
        if (response != null) {
            assertThat(response.length).isLessThanOrEqualTo(UDP_BYTES_MAX);
            assertThat(new Header(response).getRcode()).isNotEqualTo(Rcode.SERVFAIL);
        }
    }

    private static byte[] query(String name, int type) throws IOException {
        Message query = Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN));
        query.addRecord(new OPTRecord(4_096, 0, 0), Section.ADDITIONAL);
        return query.toWire();
    }

    private static Peer peer(String id, String address) {
        return Peer.newBuilder()
                .setId(id)
                .setRole("web")
                .setRegion("eu")
                .setZone("a")
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("grpc").setAddress(address))
                .build();
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        Catalog catalog = TestCatalog.of(
                peer("web-1", "10.0.0.1:80"), peer("web-2", "[fd00::2]:80"), peer("web.3", "web.example:80"));
        assertThat(catalog.service("web").instances()).hasSize(3);
        DnsResponder responder = new DnsResponder(new MeshZone(catalog, "mesh", 5), UDP_BYTES_MAX, () -> true, _ -> {});
        return List.of(FuzzTarget.ofBytes("dns", wire -> ask(responder, wire))
                .seeds(
                        query("web.service.mesh.", Type.A),
                        query("_web._tcp.service.mesh.", Type.SRV),
                        query("web.best.mesh.", Type.AAAA),
                        query("web-1.peer.mesh.", Type.TXT),
                        query("0a000001.addr.mesh.", Type.A),
                        query("mesh.", Type.NS)));
    }
}
