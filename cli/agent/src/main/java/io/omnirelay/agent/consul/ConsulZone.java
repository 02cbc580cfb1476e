package io.omnirelay.agent.consul;

import io.meshkit.dns.Answer;
import io.meshkit.dns.Question;
import io.meshkit.dns.Zone;
import io.netty.util.NetUtil;
import io.omnirelay.agent.consul.CatalogInstance.Node;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import io.omnirelay.agent.consul.http.ApiException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Consul's DNS names for services and hosts, answered from the same {@link ConsulCatalog} as the HTTP API. Thread-safe. */
final class ConsulZone extends Zone {
    /** Consul's default, with which a failed instance leaves all answers at once. */
    private static final long TTL_SECONDS = 0;

    private static final int SRV_PRIORITY = 1;

    /** About as many SRV records as fit into a response over TCP. */
    private static final int RECORDS_MAX = 1_000;

    private static final int CNAMES_MAX = 3;
    private static final int TXT_BYTES_MAX = 255;
    private static final Set<String> SERVED_KINDS = Set.of("service", "node", "addr");
    private static final Set<String> OTHER_KINDS = Set.of("query", "connect", "virtual", "ingress");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(\\d{3}|.)");

    /** A name of the form SUBJECT.KIND.SCOPE.DOMAIN. The kind is empty if the name has none. */
    private record Lookup(List<String> subject, String kind, List<String> scope) {
        static Lookup of(List<String> labels) {
            for (int i = labels.size() - 1; i >= 0; i--) {
                String label = labels.get(i);
                if (SERVED_KINDS.contains(label) || OTHER_KINDS.contains(label)) {
                    return new Lookup(labels.subList(0, i), label, labels.subList(i + 1, labels.size()));
                }
            }
            return labels.size() >= 2 && isSrvStyle(labels.subList(0, 2))
                    ? new Lookup(labels.subList(0, 2), "service", labels.subList(2, labels.size()))
                    : new Lookup(List.of(), "", labels);
        }
    }

    private final ConsulCatalog catalog;
    private final HostResolver hosts;
    private final String datacenter;
    private final boolean onlyPassing;
    private final Pattern ownScope;

    ConsulZone(ConsulSettings.Dns settings, String datacenter, ConsulCatalog catalog, HostResolver hosts) {
        super(settings.domain(), TTL_SECONDS);
        this.catalog = catalog;
        this.hosts = hosts;
        this.datacenter = datacenter.toLowerCase(Locale.ROOT);
        this.onlyPassing = settings.onlyPassing();
        this.ownScope = Pattern.compile("(default\\.(ns|ap)(\\.|$))*(" + Pattern.quote(this.datacenter) + "(\\.dc)?)?");
    }

    /** Returns true if only Consul can know the name, such as a prepared query, or a host without instances. */
    boolean needsConsul(Name name) {
        if (!contains(name)) {
            return true;
        }
        Lookup lookup = Lookup.of(labels(name));
        return !lookup.subject().isEmpty()
                && (isForeign(lookup)
                        || (lookup.kind().equals("service")
                                && lookup.subject().getLast().equals("consul"))
                        || (lookup.kind().equals("node")
                                && hosts.findWithoutConsul(String.join(".", lookup.subject()))
                                        .isEmpty()));
    }

    private boolean isForeign(Lookup lookup) {
        return OTHER_KINDS.contains(lookup.kind())
                || !ownScope.matcher(String.join(".", lookup.scope())).matches();
    }

    @Override
    protected long serial() {
        return Instant.now().getEpochSecond();
    }

    @Override
    protected boolean accepts(int type) {
        return type == Type.ANY || super.accepts(type);
    }

    @Override
    protected Optional<Answer> resolve(Question question, List<String> labels) {
        try {
            return resolve(question, Lookup.of(labels), CNAMES_MAX);
        } catch (ApiException | InterruptedException e) {
            throw new UnavailableException();
        }
    }

    private Optional<Answer> resolve(Question question, Lookup lookup, int cnamesLeft) throws InterruptedException {
        if (isForeign(lookup)) {
            return Optional.empty();
        }
        // A resolver that asks label by label would take NXDOMAIN to mean that nothing exists below the name.
        if (lookup.subject().isEmpty() || lookup.subject().equals(List.of("_tcp"))) {
            return NO_DATA;
        }
        String subject = String.join(".", lookup.subject());
        return switch (lookup.kind()) {
            case "addr" -> resolveHexAddress(question, subject);
            case "node" -> node(question, subject, cnamesLeft);
            default -> service(question, lookup.subject(), cnamesLeft);
        };
    }

    /** Returns true for _NAME._TAG (RFC 2782), in which the tag tcp stands for any. */
    private static boolean isSrvStyle(List<String> labels) {
        return labels.size() == 2 && labels.stream().allMatch(label -> label.length() > 1 && label.startsWith("_"));
    }

    private Optional<Answer> service(Question question, List<String> labels, int cnamesLeft)
            throws InterruptedException {
        String name = unescape(isSrvStyle(labels) ? labels.getFirst().substring(1) : labels.getLast());
        String tag = unescape(
                isSrvStyle(labels)
                        ? labels.getLast().replaceFirst("^_(tcp$)?", "")
                        : String.join(".", labels.subList(0, labels.size() - 1)));
        List<CatalogInstance> healthy = catalog.instances(name).value().stream()
                .filter(each -> tag.isEmpty() || each.hasTag(tag))
                .filter(each ->
                        onlyPassing ? each.isPassing() : each.firstCritical().isEmpty())
                .collect(Collectors.toCollection(ArrayList::new));
        if (healthy.isEmpty()) {
            return Optional.empty();
        }
        // An answer that is truncated must not always leave out the same instances.
        Collections.shuffle(healthy, ThreadLocalRandom.current());
        List<CatalogInstance> chosen = healthy.subList(0, Math.min(healthy.size(), RECORDS_MAX));
        return Optional.of(
                question.type() == Type.SRV
                        ? srvRecords(question, chosen)
                        : addresses(
                                question,
                                chosen.stream()
                                        .map(each -> address(each, question.type()))
                                        .toList(),
                                cnamesLeft));
    }

    /** As in Consul, a tagged address of the requested family comes first, and IPv6 if either will do. */
    private static String address(CatalogInstance instance, int type) {
        List<String> tags = switch (type) {
            case Type.A -> List.of("lan_ipv4");
            case Type.AAAA -> List.of("lan_ipv6");
            default -> List.of("lan_ipv6", "lan_ipv4");
        };
        Fields tagged = new Fields(instance.service().taggedAddresses());
        return tags.stream()
                .map(tag -> new Fields(tagged.object(tag)).text("Address"))
                .filter(address -> !address.isEmpty())
                .findFirst()
                .orElse(instance.address());
    }

    private static String unescape(String label) {
        String bytes = ESCAPE.matcher(label)
                .replaceAll(match -> Matcher.quoteReplacement(
                        match.group(1).length() == 1
                                ? match.group(1)
                                : Character.toString(Integer.parseInt(match.group(1)))));
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private Answer srvRecords(Question question, List<CatalogInstance> instances) throws InterruptedException {
        Set<Record> records = new LinkedHashSet<>();
        for (CatalogInstance instance : instances) {
            Service service = instance.service();
            int weight = instance.isPassing()
                    ? service.weights().passing()
                    : service.weights().warning();
            target(instance)
                    .ifPresent(target -> records.add(new SRVRecord(
                            question.name(), DClass.IN, ttl, SRV_PRIORITY, weight, service.port(), target)));
        }
        return Answer.of(List.copyOf(records));
    }

    /** Uses the name of the host only if that resolves to the instance's address. */
    private Optional<Name> target(CatalogInstance instance) throws InterruptedException {
        String address = address(instance, Type.SRV);
        Optional<byte[]> ip = ip(address);
        if (ip.isEmpty()) {
            return hostName(address);
        }
        String node = instance.node().name();
        String suffix = "." + datacenter + "." + domain;
        boolean isOnNode = instance.service().address().isEmpty()
                && hosts.find(node)
                        .filter(host -> host.address().equals(address))
                        .isPresent();
        return hostName(node + ".node" + suffix)
                .filter(_ -> isOnNode)
                .or(() -> hostName(HexFormat.of().formatHex(ip.get()) + ".addr" + suffix));
    }

    private Optional<Answer> node(Question question, String name, int cnamesLeft) throws InterruptedException {
        Node node = hosts.find(name).orElse(null);
        if (node == null) {
            if (!catalog.isConnected()) {
                throw new UnavailableException();
            }
            return Optional.empty();
        }
        if (question.type() != Type.TXT) {
            return Optional.of(addresses(question, List.of(node.address()), cnamesLeft));
        }
        return Optional.of(Answer.of(node.meta().entrySet().stream()
                .map(entry -> entry.getKey().startsWith("rfc1035-")
                        ? entry.getValue()
                        : entry.getKey() + "=" + entry.getValue())
                .filter(text -> text.getBytes(StandardCharsets.UTF_8).length <= TXT_BYTES_MAX)
                .<Record>map(text -> new TXTRecord(question.name(), DClass.IN, ttl, text.replace("\\", "\\\\")))
                .toList()));
    }

    /** Returns the IP addresses or, if there are none, one host name. A CNAME cannot stand beside other records. */
    private Answer addresses(Question question, List<String> addresses, int cnamesLeft) throws InterruptedException {
        List<Record> records = addresses.stream()
                .flatMap(address -> ip(address).stream())
                .flatMap(ip -> addressRecord(question, ip))
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        Name alias = addresses.stream()
                .filter(address -> ip(address).isEmpty())
                .flatMap(address -> hostName(address).stream())
                .findFirst()
                .orElse(null);
        if (records.isEmpty() && alias != null && cnamesLeft > 0) {
            records.add(new CNAMERecord(question.name(), DClass.IN, ttl, alias));
            if (contains(alias)) {
                resolve(question.withNameAndType(alias, question.type()), Lookup.of(labels(alias)), cnamesLeft - 1)
                        .ifPresent(answer -> records.addAll(answer.all()));
            }
        }
        return Answer.of(records);
    }

    private static Optional<byte[]> ip(String address) {
        return Optional.ofNullable(NetUtil.createByteArrayFromIpAddressString(address));
    }

    private static Optional<Name> hostName(String text) {
        try {
            return Optional.of(Name.fromString(text, Name.root));
        } catch (TextParseException e) {
            return Optional.empty();
        }
    }
}
