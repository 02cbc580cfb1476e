package io.meshkit.dns;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Type;

/** The source of the records under one domain. Implementations must be thread-safe. */
public abstract class Zone {
    protected static final Optional<Answer> NO_DATA = Optional.of(Answer.EMPTY);

    private static final Pattern HEX_ADDRESS = Pattern.compile("[0-9a-f]{8}|[0-9a-f]{32}");

    /** Thrown if the records are unknown at present. The client gets SERVFAIL, which resolvers do not take as final. */
    public static final class UnavailableException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    protected final Name domain;
    protected final long ttl;
    private final Name nameServer;

    protected Zone(String domain, long ttlSeconds) {
        this.domain = absolute(domain);
        this.nameServer = absolute("ns." + domain);
        this.ttl = ttlSeconds;
    }

    /** Returns the serial number of the SOA record, of which the low 32 bits are used. */
    protected abstract long serial();

    /** Returns the records of a name with the given {@link #labels}, or empty for NXDOMAIN. */
    protected abstract Optional<Answer> resolve(Question question, List<String> labels);

    /** Returns false if queries of this type are refused. */
    protected boolean accepts(int type) {
        return Type.isRR(type);
    }

    /** Returns the labels before the domain, in lower case. */
    protected final List<String> labels(Name name) {
        return IntStream.range(0, name.labels() - domain.labels())
                .mapToObj(i -> name.getLabelString(i).toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Returns the records, or empty for NXDOMAIN. */
    public final Optional<Answer> find(Question question) {
        if (question.name().equals(domain)) {
            return Optional.of(apex(question));
        }
        return question.name().equals(nameServer)
                ? Optional.of(nameServer(question))
                : resolve(question, labels(question.name()));
    }

    public final boolean contains(Name name) {
        return name.subdomain(domain);
    }

    /** Returns the SOA record. Its numbers are the serial, refresh, retry, expiry and the TTL of negative answers. */
    Record soaRecord() {
        return new SOARecord(
                domain,
                DClass.IN,
                ttl,
                nameServer,
                absolute("hostmaster." + domain),
                serial() & 0xFFFF_FFFFL,
                3_600,
                600,
                86_400,
                ttl);
    }

    private Answer apex(Question question) {
        return switch (question.type()) {
            case Type.SOA -> Answer.of(List.of(soaRecord()));
            case Type.NS -> Answer.of(List.of(new NSRecord(question.name(), DClass.IN, ttl, nameServer)));
            default -> Answer.EMPTY;
        };
    }

    /** Returns the address at which this node was queried, because it does not know which others serve DNS. */
    private Answer nameServer(Question question) {
        return question.server().isAnyLocalAddress()
                ? Answer.EMPTY
                : Answer.of(
                        addressRecord(question, question.server().getAddress()).toList());
    }

    protected final Optional<Answer> resolveHexAddress(Question question, String hex) {
        return HEX_ADDRESS.matcher(hex).matches()
                ? Optional.of(Answer.of(
                        addressRecord(question, HexFormat.of().parseHex(hex)).toList()))
                : Optional.empty();
    }

    /** Returns the address record if the query's type matches the address family. */
    protected final Stream<Record> addressRecord(Question question, byte[] ip) {
        int type = ip.length == 4 ? Type.A : Type.AAAA;
        return question.type() == type || question.type() == Type.ANY
                ? Stream.of(Record.newRecord(question.name(), type, DClass.IN, ttl, ip))
                : Stream.of();
    }

    protected static Name absolute(String validName) {
        return Name.fromConstantString(validName.endsWith(".") ? validName : validName + ".");
    }
}
