package io.meshkit.server.api.policy;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.server.api.TransportDiagnostics;
import io.meshkit.v1.DowngradeCount;
import io.meshkit.v1.DowngradeEvent;
import io.meshkit.v1.GetTransportStatsResponse;
import io.meshkit.v1.ListDowngradeEventsRequest;
import io.meshkit.v1.ListDowngradeEventsResponse;
import io.meshkit.v1.NegotiatedCalls;
import io.meshkit.v1.OpenCalls;
import io.meshkit.v1.TransportConnections;
import io.meshkit.v1.TransportException;
import io.meshkit.v1.TransportPolicyStatus;
import io.omnirelay.transport.NegotiatedTransport.Protocol;
import io.omnirelay.transport.policy.DowngradeLog;
import io.omnirelay.transport.policy.Evaluation;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Builds the responses of the transport diagnostics RPCs for this node: its connections, its calls by transport and
 * encoding, the state of the transport policy, and recent downgrades (calls that used an allowed but not preferred
 * transport or encoding). A "way" is a pair of a transport and an encoding, and a policy "exception" is an approved
 * temporary exemption. Thread-safe.
 */
public record TransportReports(
        String node,
        MetricRegistry registry,
        PolicyMetrics metrics,
        LivePolicy livePolicy,
        DowngradeLog log,
        InstantSource clock)
        implements TransportDiagnostics {
    private static final int DEFAULT_EVENT_LIMIT = 100;

    @Override
    public GetTransportStatsResponse stats() {
        GetTransportStatsResponse.Builder stats = GetTransportStatsResponse.newBuilder()
                .setNode(node)
                .setTime(Timestamps.fromMillis(clock.millis()))
                .addAllConnections(connections())
                .setPolicy(policyStatus());
        long calls = 0;
        for (NegotiatedCalls negotiated : negotiatedCalls()) {
            stats.addNegotiated(negotiated);
            calls += negotiated.getCalls();
        }
        long downgradedCalls = 0;
        for (var entry : new TreeMap<>(metrics.downgrades()).entrySet()) {
            long count = entry.getValue().getCount();
            downgradedCalls += count;
            stats.addDowngrades(
                    DowngradeCount.newBuilder().setReason(entry.getKey()).setCalls(count));
        }
        new TreeMap<>(metrics.openCalls())
                .forEach((transport, open) -> stats.addOpenCalls(
                        OpenCalls.newBuilder().setTransport(transport).setOpen(open.getCount())));
        return stats.setDowngradeRatio(calls == 0 ? 0 : (double) downgradedCalls / calls)
                .build();
    }

    private List<NegotiatedCalls> negotiatedCalls() {
        List<NegotiatedCalls> rows = new ArrayList<>();
        metrics.calls()
                .forEach((key, counters) -> rows.add(NegotiatedCalls.newBuilder()
                        .setEndpoint(key.endpoint())
                        .setTransport(key.way().transport().label())
                        .setEncoding(key.way().encoding().label())
                        .setCalls(counters.calls().getCount())
                        .setRefused(counters.refused().getCount())
                        .build()));
        rows.sort(Comparator.comparing(NegotiatedCalls::getEndpoint)
                .thenComparing(NegotiatedCalls::getTransport)
                .thenComparing(NegotiatedCalls::getEncoding));
        return rows;
    }

    private List<TransportConnections> connections() {
        List<TransportConnections> rows = new ArrayList<>();
        for (Protocol protocol : Protocol.values()) {
            long opened = count("omnirelay_connections_opened_total", protocol);
            // Cap the closed count, because more connections may have opened and closed between the two reads.
            long closed = Math.min(opened, count("omnirelay_connections_closed_total", protocol));
            rows.add(TransportConnections.newBuilder()
                    .setProtocol(protocol.label())
                    .setOpened(opened)
                    .setOpen(opened - closed)
                    .build());
        }
        return rows;
    }

    private long count(String name, Protocol protocol) {
        Counter counter = registry.getCounters().get(name + "{protocol=\"" + protocol.label() + "\"}");
        return counter == null ? 0 : counter.getCount();
    }

    private TransportPolicyStatus policyStatus() {
        TransportPolicyStatus.Builder status =
                TransportPolicyStatus.newBuilder().setLiveDocument(livePolicy.documentState());
        Evaluation evaluation = metrics.evaluation();
        if (evaluation == null) {
            return status.build();
        }
        evaluation
                .exceptions()
                .forEach(exception -> status.addExceptions(TransportException.newBuilder()
                        .setTarget(exception.target())
                        .setApprovedBy(exception.approvedBy())
                        .setExpires(Timestamps.fromMillis(OffsetDateTime.parse(exception.expires())
                                .toInstant()
                                .toEpochMilli()))
                        // Whole days, rounded down; negative once the exception has expired.
                        .setDaysToExpiry(Math.floorDiv(
                                OffsetDateTime.parse(exception.expires())
                                                .toInstant()
                                                .toEpochMilli()
                                        - clock.millis(),
                                86_400_000L))));
        return status.setEndpoints(evaluation.endpoints().size())
                .setViolations(evaluation.violations().size())
                .setWarnings(evaluation.count(Severity.WARNING))
                .setDowngradeRatio(evaluation.downgradeRatio())
                .build();
    }

    @Override
    public ListDowngradeEventsResponse events(ListDowngradeEventsRequest request) {
        if (request.getAfter() < 0 || request.getLimit() < 0 || request.getLimit() > DowngradeLog.EVENTS_MAX) {
            throw RegistryException.invalid(
                    "'after' must be at least 0 and 'limit' must be 0 to " + DowngradeLog.EVENTS_MAX + ", but they are "
                            + request.getAfter() + " and " + request.getLimit(),
                    "Omit both to get the first 100 events.");
        }
        ListDowngradeEventsResponse.Builder response =
                ListDowngradeEventsResponse.newBuilder().setNode(node).setLastId(request.getAfter());
        for (DowngradeLog.Event event :
                log.after(request.getAfter(), request.getLimit() == 0 ? DEFAULT_EVENT_LIMIT : request.getLimit())) {
            response.addEvents(toProto(event)).setLastId(event.id());
        }
        return response.build();
    }

    private static DowngradeEvent toProto(DowngradeLog.Event event) {
        return DowngradeEvent.newBuilder()
                .setId(event.id())
                .setTime(Timestamps.fromMillis(event.timeMs()))
                .setEndpoint(event.endpoint())
                .setTransport(event.way().transport().label())
                .setEncoding(event.way().encoding().label())
                .setReason(event.reason())
                .setRefused(event.refused())
                .setRemote(event.remote())
                .setCalls(event.calls())
                .build();
    }
}
