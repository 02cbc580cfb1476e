package io.meshkit.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Turns a DNS query in wire format into its response, using the records of a {@link Zone}. It handles EDNS, error
 * codes and truncation. It is authoritative for that one zone, and never forwards a query. Thread-safe.
 */
public final class DnsResponder {
    private static final Logger LOG = LoggerFactory.getLogger(DnsResponder.class);
    private static final int UDP_BYTES_WITHOUT_EDNS = 512;

    private static final int EDNS_RECORD_BYTES = 11;

    /** The UDP payload size that the server advertises with EDNS. Nearly every network carries it unfragmented. */
    private static final int QUERY_BYTES_MAX = 1_232;

    private final Zone zone;
    private final int udpBytesMax;
    private final BooleanSupplier isFresh;
    private final IntConsumer onResponse;

    /**
     * @param isFresh returns true while the zone's data is recent enough to serve; otherwise queries get SERVFAIL
     * @param onResponse receives the code of each response
     */
    public DnsResponder(Zone zone, int udpBytesMax, BooleanSupplier isFresh, IntConsumer onResponse) {
        this.zone = zone;
        this.udpBytesMax = udpBytesMax;
        this.isFresh = isFresh;
        this.onResponse = onResponse;
    }

    /** Returns the response, or empty if the message is not a query. Replying to a response could cause a loop. */
    public Optional<byte[]> respond(byte[] wire, boolean udp, InetAddress client, InetAddress server) {
        Header queryHeader;
        try {
            queryHeader = new Header(wire);
        } catch (IOException e) {
            return Optional.empty();
        }
        if (queryHeader.getFlag(Flags.QR)) {
            return Optional.empty();
        }
        Message response = new Message(queryHeader.getID());
        Header header = response.getHeader();
        header.setFlag(Flags.QR);
        header.setOpcode(queryHeader.getOpcode());
        if (queryHeader.getFlag(Flags.RD)) {
            header.setFlag(Flags.RD);
        }
        Message query = parse(wire);
        OPTRecord edns = query == null ? null : query.getOPT();
        int udpBytes = edns == null
                ? UDP_BYTES_WITHOUT_EDNS
                : Math.clamp(edns.getPayloadSize(), UDP_BYTES_WITHOUT_EDNS, udpBytesMax);
        int bytesMax = udp ? udpBytes : Message.MAXLENGTH;
        int code = query == null
                ? Rcode.FORMERR
                : answer(query, client, server, response, bytesMax - (edns == null ? 0 : EDNS_RECORD_BYTES));
        // The header holds the low four bits of the code, and the EDNS record the rest.
        header.setRcode(code & 0xF);
        if (edns != null) {
            response.addRecord(new OPTRecord(QUERY_BYTES_MAX, code >> 4, 0), Section.ADDITIONAL);
        }
        onResponse.accept(code);
        return Optional.of(response.toWire());
    }

    /** Returns null if the message is malformed. */
    public static @Nullable Message parse(byte[] wire) {
        try {
            return new Message(wire);
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    /** Fills the response for a parsed query, and returns the DNS response code. */
    private int answer(Message query, InetAddress client, InetAddress server, Message response, int bytesMax) {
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
        if (question.getDClass() != DClass.IN
                || !zone.contains(question.getName())
                || !zone.accepts(question.getType())) {
            return Rcode.REFUSED;
        }
        try {
            return isFresh.getAsBoolean()
                    ? lookUp(new Question(question.getName(), question.getType(), client, server), response, bytesMax)
                    : Rcode.SERVFAIL;
        } catch (Zone.UnavailableException e) {
            return Rcode.SERVFAIL;
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to answer DNS query {}; responding with SERVFAIL. If this repeats, report a bug",
                    question,
                    e);
            return Rcode.SERVFAIL;
        }
    }

    private int lookUp(Question question, Message response, int bytesMax) {
        Optional<Answer> zoneAnswer = zone.find(question);
        Answer answer = zoneAnswer.orElse(Answer.EMPTY);
        response.getHeader().setFlag(Flags.AA);
        // A negative response carries the zone's SOA record, so that resolvers can cache it.
        if (answer.size() == 0) {
            fill(response, Section.AUTHORITY, Answer.of(List.of(zone.soaRecord())), bytesMax);
            return zoneAnswer.isPresent() ? Rcode.NOERROR : Rcode.NXDOMAIN;
        }
        List<Record> records = new ArrayList<>(fill(response, Section.ANSWER, answer, bytesMax));
        if (records.size() < answer.size()) {
            // Mark it as truncated, but keep the records, for resolvers that do not retry over TCP.
            response.getHeader().setFlag(Flags.TC);
        }
        // Collects the addresses of the SRV targets for the additional section.
        Set<Record> addresses = new LinkedHashSet<>();
        for (Record record : records) {
            Name target = record.getAdditionalName();
            if (target != null && zone.contains(target)) {
                zone.find(question.withNameAndType(target, Type.A))
                        .map(Answer::all)
                        .ifPresent(addresses::addAll);
                zone.find(question.withNameAndType(target, Type.AAAA))
                        .map(Answer::all)
                        .ifPresent(addresses::addAll);
            }
        }
        // Shuffle within each priority to spread the load, because many clients use only the first record.
        // A CNAME must stay before the records of its target.
        if (records.stream().noneMatch(record -> record.getType() == Type.CNAME)) {
            Collections.shuffle(records, ThreadLocalRandom.current());
        }
        records.sort(Comparator.comparingInt(record -> record instanceof SRVRecord srv ? srv.getPriority() : 0));
        replaceSection(response, Section.ANSWER, records);
        fill(response, Section.ADDITIONAL, Answer.of(List.copyOf(addresses)), bytesMax);
        return Rcode.NOERROR;
    }

    /**
     * Puts as many records into the section as fit, found by binary search, and returns them. dnsjava's own truncation
     * would drop all records of a name.
     */
    private static List<Record> fill(Message response, int section, Answer answer, int bytesMax) {
        int fittingCount = 0;
        int excessiveCount = answer.size() + 1;
        for (int count = answer.size(); count > fittingCount; count = (fittingCount + excessiveCount) / 2) {
            replaceSection(response, section, answer.firstRecords().apply(count));
            if (response.toWire().length <= bytesMax) {
                fittingCount = count;
            } else {
                excessiveCount = count;
            }
        }
        List<Record> records = answer.firstRecords().apply(fittingCount);
        replaceSection(response, section, records);
        return records;
    }

    private static void replaceSection(Message response, int section, List<Record> records) {
        response.removeAllRecords(section);
        records.forEach(record -> response.addRecord(record, section));
    }
}
