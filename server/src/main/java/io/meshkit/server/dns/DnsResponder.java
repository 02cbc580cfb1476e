package io.meshkit.server.dns;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Turns a query into its response. It knows one zone, and never asks another server. Thread: any number. */
final class DnsResponder {
    private static final Logger LOG = LoggerFactory.getLogger(DnsResponder.class);
    private static final int UDP_BYTES_PLAIN = 512;

    /** With EDNS; passes nearly every network unfragmented. */
    private static final int UDP_BYTES_MAX = 1_232;

    private final MeshZone zone;
    private final BooleanSupplier current;
    private final MetricRegistry metrics;

    /** @param current whether the zone may be given out */
    DnsResponder(MeshZone zone, BooleanSupplier current, MetricRegistry metrics) {
        this.zone = zone;
        this.current = current;
        this.metrics = metrics;
    }

    /** Empty for what is no query: two servers would answer each other forever. */
    Optional<byte[]> respond(byte[] wire, boolean udp) {
        Header asked;
        try {
            asked = new Header(wire);
        } catch (IOException e) {
            return Optional.empty();
        }
        if (asked.getFlag(Flags.QR)) {
            return Optional.empty();
        }
        Message response = new Message(asked.getID());
        Header header = response.getHeader();
        header.setFlag(Flags.QR);
        header.setOpcode(asked.getOpcode());
        if (asked.getFlag(Flags.RD)) {
            header.setFlag(Flags.RD);
        }
        Message query = parse(wire);
        int code = query == null ? Rcode.FORMERR : answer(query, response);
        header.setRcode(code & 0xF);
        OPTRecord edns = query == null ? null : query.getOPT();
        if (edns != null) {
            response.addRecord(new OPTRecord(UDP_BYTES_MAX, code >> 4, 0), Section.ADDITIONAL);
        }
        metrics.counter("meshkit_dns_queries_total{code=\"" + Rcode.string(code) + "\"}")
                .inc();
        int udpBytes =
                edns == null ? UDP_BYTES_PLAIN : Math.clamp(edns.getPayloadSize(), UDP_BYTES_PLAIN, UDP_BYTES_MAX);
        return Optional.of(fit(response, udp ? udpBytes : Message.MAXLENGTH));
    }

    private static @Nullable Message parse(byte[] wire) {
        try {
            return new Message(wire);
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    private int answer(Message query, Message response) {
        if (query.getHeader().getOpcode() != Opcode.QUERY) {
            return Rcode.NOTIMP;
        }
        if (query.getSection(Section.QUESTION).size() != 1) {
            return Rcode.FORMERR;
        }
        Record question = query.getQuestion();
        response.addRecord(question, Section.QUESTION);
        if (query.getOPT() != null && query.getOPT().getVersion() > 0) {
            return Rcode.BADVERS;
        }
        if (question.getDClass() != DClass.IN || !zone.contains(question.getName()) || !Type.isRR(question.getType())) {
            return Rcode.REFUSED;
        }
        try {
            return current.getAsBoolean() ? lookUp(question, response) : Rcode.SERVFAIL;
        } catch (RuntimeException e) {
            LOG.error("failed to answer DNS query {}", question, e);
            return Rcode.SERVFAIL;
        }
    }

    private int lookUp(Record question, Message response) {
        Optional<List<Record>> found = zone.find(question.getName(), question.getType());
        List<Record> answers = found.orElse(List.of());
        response.getHeader().setFlag(Flags.AA);
        Set<Record> addresses = new LinkedHashSet<>();
        for (Record answer : answers) {
            response.addRecord(answer, Section.ANSWER);
            if (answer instanceof SRVRecord target && zone.contains(target.getTarget())) {
                zone.find(target.getTarget(), Type.A).ifPresent(addresses::addAll);
                zone.find(target.getTarget(), Type.AAAA).ifPresent(addresses::addAll);
            }
        }
        addresses.forEach(address -> response.addRecord(address, Section.ADDITIONAL));
        if (answers.isEmpty()) {
            response.addRecord(zone.authority(), Section.AUTHORITY);
        }
        return found.isPresent() ? Rcode.NOERROR : Rcode.NXDOMAIN;
    }

    /** A truncated response keeps some answers, for resolvers that do not ask again by TCP. */
    private static byte[] fit(Message response, int bytesMax) {
        List<Record> answers = List.copyOf(response.getSection(Section.ANSWER));
        byte[] wire = response.toWire(bytesMax);
        while (!answers.isEmpty() && answerCount(wire) == 0) {
            answers = answers.subList(0, answers.size() / 2);
            response.getHeader().setFlag(Flags.TC);
            response.removeAllRecords(Section.ANSWER);
            answers.forEach(answer -> response.addRecord(answer, Section.ANSWER));
            wire = response.toWire(bytesMax);
        }
        return wire;
    }

    private static int answerCount(byte[] wire) {
        return ByteBuffer.wrap(wire).getChar(6);
    }
}
