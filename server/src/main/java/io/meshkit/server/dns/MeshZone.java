package io.meshkit.server.dns;

import io.meshkit.domain.services.HostPort;
import io.meshkit.domain.services.Instance;
import io.meshkit.domain.services.Place;
import io.meshkit.domain.services.Resolution;
import io.meshkit.server.discovery.Catalog;
import io.meshkit.v1.Peer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/** The records below the domain, made from the catalog for each question. Thread: any number. */
final class MeshZone {
    /** Of a larger service, each answer has a random part. */
    private static final int RECORDS_MAX = 100;

    /** A subset's weight is shared by its instances; times this, it still fits 16 bits. */
    private static final int WEIGHT_SCALE = 65;

    private static final Pattern HEX_ADDRESS = Pattern.compile("[0-9a-f]{8}|[0-9a-f]{32}");
    private static final Optional<List<Record>> NO_DATA = Optional.of(List.of());

    private final Catalog catalog;
    private final Name domain;
    private final long ttl;

    MeshZone(Catalog catalog, String domain, long ttlSeconds) {
        this.catalog = catalog;
        this.domain = absolute(domain);
        this.ttl = ttlSeconds;
    }

    boolean contains(Name name) {
        return name.subdomain(domain);
    }

    /** Its last field keeps resolvers from remembering for long that a name has no records. */
    Record authority() {
        return new SOARecord(
                domain,
                DClass.IN,
                ttl,
                domain,
                absolute("hostmaster." + domain),
                catalog.revision() & 0xFFFF_FFFFL,
                3_600,
                600,
                86_400,
                ttl);
    }

    /** Empty: there is no such name. Names with others below them exist, or resolvers would not ask for those. */
    Optional<List<Record>> find(Name name, int type) {
        List<String> labels = IntStream.range(0, name.labels() - domain.labels())
                .mapToObj(i -> name.getLabelString(i).toLowerCase(Locale.ROOT))
                .toList();
        if (labels.isEmpty()) {
            return type == Type.SOA ? Optional.of(List.of(authority())) : NO_DATA;
        }
        List<String> below = labels.subList(0, labels.size() - 1);
        return switch (labels.getLast()) {
            case "service" -> below.isEmpty() || below.equals(List.of("_tcp")) ? NO_DATA : service(name, type, below);
            case "peer" -> below.isEmpty() ? NO_DATA : peer(name, type, String.join(".", below));
            case "addr" -> below.isEmpty() ? NO_DATA : literal(name, type, String.join(".", below));
            default -> Optional.empty();
        };
    }

    /** @param labels NAME, or SUBSET and NAME, or _NAME and _tcp */
    private Optional<List<Record>> service(Name name, int type, List<String> labels) {
        boolean underscored =
                labels.getLast().equals("_tcp") && labels.getFirst().startsWith("_");
        Resolution service = catalog.service(underscored ? labels.getFirst().substring(1) : labels.getLast());
        boolean ofSubset = labels.size() == 2 && !underscored;
        if (service == null
                || labels.size() > 2
                || (ofSubset && !service.subsets().contains(labels.getFirst()))) {
            return Optional.empty();
        }
        List<String> subsets = ofSubset
                ? labels.subList(0, 1)
                : service.subsets().stream()
                        .filter(subset -> service.weight(subset) > 0)
                        .toList();
        return Optional.of(
                type == Type.SRV
                        ? targets(name, service, subsets)
                        : addresses(name, type, subsets.stream().flatMap(subset -> best(service, subset))));
    }

    /** An address record has no priority, so only the best are given out. */
    private static Stream<HostPort> best(Resolution service, String subset) {
        List<Instance> withIp =
                service.serving(subset).stream().filter(Instance::hasIp).toList();
        return service.priorities(withIp, Place.UNKNOWN).stream()
                .limit(1)
                .flatMap(List::stream)
                .map(Instance::target);
    }

    private record Target(HostPort address, int priority, int weight) {}

    private List<Record> targets(Name name, Resolution service, List<String> subsets) {
        List<Target> targets = new ArrayList<>();
        for (String subset : subsets) {
            List<List<Instance>> priorities = service.priorities(service.serving(subset), Place.UNKNOWN);
            for (int priority = 0; priority < priorities.size(); priority++) {
                List<Instance> equals = priorities.get(priority);
                int weight =
                        subsets.size() == 1 ? 1 : Math.ceilDiv(service.weight(subset) * WEIGHT_SCALE, equals.size());
                for (Instance instance : equals) {
                    targets.add(new Target(instance.target(), priority, weight));
                }
            }
        }
        return targets(name, targets.stream());
    }

    private List<Record> targets(Name name, Stream<Target> targets) {
        return shuffled(targets)
                .sorted(Comparator.comparingInt(Target::priority))
                .limit(RECORDS_MAX)
                .<Record>map(target -> new SRVRecord(
                        name,
                        DClass.IN,
                        ttl,
                        target.priority(),
                        target.weight(),
                        target.address().port(),
                        host(target.address())))
                .toList();
    }

    private Optional<List<Record>> peer(Name name, int type, String id) {
        List<Peer> peers = catalog.peers(id);
        if (peers.isEmpty()) {
            return Optional.empty();
        }
        List<HostPort> endpoints = peers.stream()
                .filter(peer -> Instance.absence(peer).isEmpty())
                .flatMap(peer -> peer.getEndpointsList().stream())
                .map(endpoint -> HostPort.of(endpoint.getAddress()))
                .filter(address -> address.kind() != HostPort.Kind.UNUSABLE)
                .distinct()
                .toList();
        if (!endpoints.isEmpty() && endpoints.stream().noneMatch(HostPort::isIp)) {
            return Optional.of(List.of(new CNAMERecord(name, DClass.IN, ttl, host(endpoints.getFirst()))));
        }
        return Optional.of(
                type == Type.SRV
                        ? targets(name, endpoints.stream().map(address -> new Target(address, 0, 1)))
                        : addresses(name, type, endpoints.stream().filter(HostPort::isIp)));
    }

    /** The target of an SRV record must be a name, and not every peer's id can be one. */
    private Name host(HostPort address) {
        return absolute(
                address.isIp()
                        ? HexFormat.of()
                                        .formatHex(InetAddress.ofLiteral(address.host())
                                                .getAddress()) + ".addr." + domain
                        : address.host());
    }

    private Optional<List<Record>> literal(Name name, int type, String hex) {
        return HEX_ADDRESS.matcher(hex).matches()
                ? Optional.of(address(name, type, HexFormat.of().parseHex(hex)).toList())
                : Optional.empty();
    }

    private List<Record> addresses(Name name, int type, Stream<HostPort> ips) {
        return shuffled(ips.map(HostPort::host).distinct())
                .flatMap(ip -> address(name, type, InetAddress.ofLiteral(ip).getAddress()))
                .limit(RECORDS_MAX)
                .toList();
    }

    /** Its record, if that is of the type. */
    private Stream<Record> address(Name name, int type, byte[] ip) {
        return type == (ip.length == 4 ? Type.A : Type.AAAA)
                ? Stream.of(Record.newRecord(name, type, DClass.IN, ttl, ip))
                : Stream.of();
    }

    private static <T> Stream<T> shuffled(Stream<T> all) {
        List<T> list = all.collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(list, ThreadLocalRandom.current());
        return list.stream();
    }

    private static Name absolute(String checked) {
        return Name.fromConstantString(checked.endsWith(".") ? checked : checked + ".");
    }
}
