package io.meshkit.server.discovery.dns;

import io.meshkit.dns.Answer;
import io.meshkit.dns.Question;
import io.meshkit.dns.Zone;
import io.meshkit.domain.services.HostPort;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.server.discovery.Catalog;
import io.meshkit.server.discovery.dns.Targets.Target;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * The DNS zone of the registry. It generates the records for each query from the service discovery {@link Catalog}.
 *
 * <p>Below the domain, {@code NAME.service} resolves to the peers (instances) of a service, {@code NAME.best} to only
 * those with the highest priority, {@code ID.peer} to one peer, and {@code HEX.addr} to the IP address that it encodes,
 * for use as an SRV target. Thread-safe.
 */
final class MeshZone extends Zone {
    /** The maximum number of records in an answer. If a service has more peers, each client gets a sample. */
    private static final int RECORDS_MAX = 100;

    private static final String TCP = "_tcp";
    private static final String UDP = "_udp";

    private final Catalog catalog;

    MeshZone(Catalog catalog, String domain, long ttlSeconds) {
        super(domain, ttlSeconds);
        this.catalog = catalog;
    }

    @Override
    protected long serial() {
        return catalog.revision();
    }

    /** A parent of an existing name gets an answer without records (NODATA), as resolvers require. */
    @Override
    protected Optional<Answer> resolve(Question question, List<String> labels) {
        List<String> leadingLabels = labels.subList(0, labels.size() - 1);
        return switch (labels.getLast()) {
            case "service" -> resolveService(question, leadingLabels, false);
            case "best" -> resolveService(question, leadingLabels, true);
            case "peer" -> leadingLabels.isEmpty() ? NO_DATA : resolvePeer(question, leadingLabels);
            case "addr" ->
                leadingLabels.isEmpty() ? NO_DATA : resolveHexAddress(question, String.join(".", leadingLabels));
            default -> Optional.empty();
        };
    }

    /**
     * Resolves a service name. A subset is a named group of the service's peers, such as one version.
     *
     * @param labels the labels before {@code service} or {@code best}: NAME, SUBSET.NAME or _NAME._tcp
     * @param bestOnly whether SRV records are limited to the highest priority (0), as address records always are
     */
    private Optional<Answer> resolveService(Question question, List<String> labels, boolean bestOnly) {
        if (labels.isEmpty() || labels.equals(List.of(TCP))) {
            return NO_DATA;
        }
        boolean isSrvStyle = labels.getLast().equals(TCP) && labels.getFirst().startsWith("_");
        ServiceResolution service =
                catalog.serviceInDns(isSrvStyle ? labels.getFirst().substring(1) : labels.getLast());
        boolean namesSubset = labels.size() == 2 && !isSrvStyle;
        if (service == null
                || labels.size() > 2
                || (namesSubset && !service.subsets().contains(labels.getFirst()))) {
            return Optional.empty();
        }
        List<String> subsets = namesSubset
                ? labels.subList(0, 1)
                : service.subsets().stream()
                        .filter(subset -> service.weight(subset) > 0)
                        .toList();
        boolean isSrvQuery = question.type() == Type.SRV;
        Stream<Target> targets = Targets.of(service, subsets, !isSrvQuery, question.client()).stream()
                .filter(target -> target.priority() == 0 || (isSrvQuery && !bestOnly));
        return Optional.of(
                isSrvQuery ? srvRecords(question, targets) : addresses(question, targets.map(Target::address)));
    }

    private Answer srvRecords(Question question, Stream<Target> orderedTargets) {
        List<Target> targets = orderedTargets.limit(RECORDS_MAX).toList();
        // Records are built on demand, because the weights depend on how many of them fit into the response.
        return new Answer(targets.size(), count -> {
            int[] weights = Targets.weights(targets.subList(0, count));
            return IntStream.range(0, count)
                    .<Record>mapToObj(i -> new SRVRecord(
                            question.name(),
                            DClass.IN,
                            ttl,
                            targets.get(i).priority(),
                            weights[i],
                            targets.get(i).address().port(),
                            dnsNameOf(targets.get(i).address())))
                    .toList();
        });
    }

    /** Resolves {@code ID} or {@code _TRANSPORT._tcp.ID}. An id may contain dots, but never starts with "_". */
    private Optional<Answer> resolvePeer(Question question, List<String> labels) {
        String id = String.join(".", labels);
        Optional<Peer> peer = catalog.peer(id);
        if (peer.isPresent()) {
            return Optional.of(records(question, endpoints(peer.get(), endpoint -> true)));
        }
        return resolveEndpoint(question, labels).or(() -> catalog.hasPeerIdWithSuffix(id) ? NO_DATA : Optional.empty());
    }

    private Answer records(Question question, List<HostPort> endpoints) {
        if (question.type() == Type.SRV) {
            return srvRecords(question, endpoints.stream().map(Target::unweighted));
        }
        if (!endpoints.isEmpty() && endpoints.stream().noneMatch(HostPort::isIp)) {
            return Answer.of(
                    List.of(new CNAMERecord(question.name(), DClass.IN, ttl, dnsNameOf(endpoints.getFirst()))));
        }
        return addresses(question, endpoints.stream().filter(HostPort::isIp));
    }

    /** Resolves {@code _TRANSPORT._tcp.ID}. It never returns a CNAME, which resolvers would follow for SRV too. */
    private Optional<Answer> resolveEndpoint(Question question, List<String> labels) {
        // The protocol label is second in _TRANSPORT._tcp.ID, and first in its parent name _tcp.ID.
        int protocolIndex = labels.size() > 2 && labels.getFirst().startsWith("_") && isProtocol(labels.get(1)) ? 1 : 0;
        Optional<Peer> peer = catalog.peer(String.join(".", labels.subList(protocolIndex + 1, labels.size())));
        if (peer.isEmpty() || !isProtocol(labels.get(protocolIndex))) {
            return Optional.empty();
        }
        if (protocolIndex == 0 || question.type() != Type.SRV) {
            return NO_DATA;
        }
        return Optional.of(records(
                question,
                endpoints(
                        peer.get(),
                        endpoint -> labels.getFirst().equals("_" + endpoint.getTransport())
                                && labels.get(1).equals(endpoint.getTransport().equals("http3") ? UDP : TCP))));
    }

    private static boolean isProtocol(String label) {
        return label.equals(TCP) || label.equals(UDP);
    }

    private static List<HostPort> endpoints(Peer peer, Predicate<PeerEndpoint> filter) {
        if (!ServiceInstance.unavailableReason(peer).isEmpty()) {
            return List.of();
        }
        return peer.getEndpointsList().stream()
                .filter(filter)
                .map(endpoint -> HostPort.of(endpoint.getAddress()))
                .filter(address -> address.kind() != HostPort.Kind.UNUSABLE)
                .distinct()
                .toList();
    }

    /** Returns a DNS name for the address. An SRV target must be a name, and not every peer id is a valid one. */
    private Name dnsNameOf(HostPort address) {
        return absolute(
                address.isIp()
                        ? HexFormat.of()
                                        .formatHex(InetAddress.ofLiteral(address.host())
                                                .getAddress()) + ".addr." + domain
                        : address.host());
    }

    private Answer addresses(Question question, Stream<HostPort> ips) {
        return Answer.of(ips.map(HostPort::host)
                .distinct()
                .flatMap(ip -> addressRecord(question, InetAddress.ofLiteral(ip).getAddress()))
                .limit(RECORDS_MAX)
                .toList());
    }
}
