package io.meshkit.server.leader.config;

import static io.meshkit.domain.config.ConfigKind.CONFIG;
import static io.meshkit.domain.config.ConfigPurgeKind.CONFIG_PURGE;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ConfigReportLimits;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.config.ConfigPurgeKind;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.internal.v1.ReadReportsRequest;
import io.meshkit.internal.v1.ReadReportsResponse;
import io.meshkit.internal.v1.ReportNodeServiceGrpc;
import io.meshkit.internal.v1.StoreReportsRequest;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.raft.NodeId;
import io.meshkit.server.api.Reads;
import io.meshkit.server.leader.replication.RegionView;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.Denials;
import io.meshkit.server.security.admission.Permit;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigInstance;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.GetConfigStatusResponse;
import io.meshkit.v1.ListReleaseReportsRequest;
import io.meshkit.v1.ListReleaseReportsResponse;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.ReportConfigRequest;
import io.meshkit.v1.ReportConfigResponse;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code ReportConfig}, with which an application instance reports the version of a config document that it has
 * applied or rejected, and {@code GetConfigStatus}, which shows those reports. Any node validates and authorizes the
 * call, and then passes it to the Raft leader, which holds the reports in memory.
 */
public record ReportHandlers(
        NodeId self,
        LeaderReports leaderReports,
        MemberCalls calls,
        LeaderRetry retry,
        Reads reads,
        AccessState access,
        Denials denials,
        RegionView regions) {
    /** The access rules of the RPCs that read a document. {@code false} means that they are not open to all callers. */
    private static final RpcRule GET_CONFIG_RULE =
            new RpcRule("GetConfig", Scope.SCOPE_READ, VerbKind.VERB_KIND_READ, false);

    private static final RpcRule WATCH_CONFIG_RULE =
            new RpcRule("WatchConfig", Scope.SCOPE_READ, VerbKind.VERB_KIND_WATCH, false);
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1_000;

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(ReportConfigRequest.class, this::report);
        rpcs.on(GetConfigStatusRequest.class, this::status);
        rpcs.on(ListReleaseReportsRequest.class, this::releaseReports);
    }

    /**
     * Stores the reports about documents that the caller may read, and those that withdraw an earlier report. Others
     * are dropped without an error: instances repeat their reports periodically, and each denial would be audited.
     */
    private ReportConfigResponse report(ReportConfigRequest request, Principal principal, Deadline deadline) {
        validate(request);
        Grants grants = principal.grants();
        StoreReportsRequest storeRequest = StoreReportsRequest.newBuilder()
                .setPrincipal(principal.name())
                .addAllReports(request.getReportsList().stream()
                        .flatMap(report -> isAllowed(grants, GET_CONFIG_RULE, report.getName())
                                        || isAllowed(grants, WATCH_CONFIG_RULE, report.getName())
                                ? Stream.of(withValidLabels(report))
                                : Stream.of(report.toBuilder()
                                                .clearAcceptsCandidates()
                                                .build())
                                        .filter(ReportStore::isRemoval))
                        .toList())
                .build();
        return onLeader(ReportNodeServiceGrpc.getStoreReportsMethod(), leaderReports::store, storeRequest, deadline);
    }

    /** A release must hear from an instance even if one of its labels is invalid. No plan can have such a label. */
    private static ConfigReport withValidLabels(ConfigReport report) {
        ConfigReport.Builder valid = report.toBuilder();
        report.getLabelsMap()
                .forEach((key, value) -> new Check()
                        .labels("labels", Map.of(key, value))
                        .error()
                        .ifPresent(_ -> valid.removeLabels(key)));
        return valid.build();
    }

    private ListReleaseReportsResponse releaseReports(
            ListReleaseReportsRequest request, Principal principal, Deadline deadline) {
        if (!regions.isNodeOfAnyRegion(principal)) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "only the nodes of other regions may read the reports on a release",
                    "Use omnirelay mesh config status instead.");
        }
        return onLeader(
                ReportNodeServiceGrpc.getReadReleaseReportsMethod(), leaderReports::readRelease, request, deadline);
    }

    private <Q extends Message, R extends Message> R onLeader(
            MethodDescriptor<Q, R> method, Function<Q, R> local, Q request, Deadline deadline) {
        return retry.run(
                deadline,
                attempt -> attempt.leader().equals(self)
                        ? local.apply(request)
                        : attempt.await(calls.call(attempt.leader(), method, request, deadline.remainingMs())));
    }

    private GetConfigStatusResponse status(GetConfigStatusRequest request, Principal principal, Deadline deadline) {
        throwIfDenied(
                principal,
                principal.grants().checkAccess(GET_CONFIG_RULE, access.clock().millis()));
        int limit = request.getLimit();
        throwIfInvalid(new Check()
                .id("name", request.getName())
                .text("search", request.getSearch())
                .that(
                        limit >= 0 && limit <= LIMIT_MAX,
                        "limit",
                        "limit is out of range: " + limit,
                        "Use 1 to " + LIMIT_MAX + ", and a search to find other instances."));
        Stored stored = reads.readAtLevel(
                ReadOptions.getDefaultInstance(), deadline, (view, info) -> read(view, principal, request.getName()));
        // Admission control limits concurrent reads. Release this call's slot, because it only waits for the leader
        // from here on.
        Permit.releaseReadTurn();
        ReadReportsRequest readRequest = stored.request().toBuilder()
                .setRequest(request.toBuilder().setLimit(limit == 0 ? LIMIT_DEFAULT : limit))
                .build();
        ReadReportsResponse reports =
                onLeader(ReportNodeServiceGrpc.getReadReportsMethod(), leaderReports::read, readRequest, deadline);
        Grants grants = access.grants(principal.caller());
        return reports.getSummary().toBuilder()
                .addAllInstances(reports.getRowsList().stream()
                        .map(row -> redact(row, grants, stored.purge()))
                        .toList())
                .build();
    }

    /** What the store says about a document: the versions that the leader needs, and those that were purged. */
    private record Stored(ReadReportsRequest request, ConfigPurge purge) {}

    /**
     * Reads the document's versions.
     *
     * @throws RegistryException if it does not exist, or the caller may not read it
     */
    private Stored read(StoreView view, Principal principal, String name) {
        ConfigDocument document = ConfigKind.find(view, name);
        ErrorDetail refusal = access.grants(view, principal.caller())
                .checkAccess(
                        GET_CONFIG_RULE,
                        CONFIG.ref(name),
                        document,
                        access.clock().millis());
        throwIfDenied(principal, refusal);
        if (document == null) {
            throw new RegistryException(Errors.notFound(CONFIG.name(), name));
        }
        ReadReportsRequest.Builder request =
                ReadReportsRequest.newBuilder().setCurrent(ReportedVersions.idOf(document.getMeta()));
        ConfigRelease release = EncodedDocuments.releaseOf(document);
        return new Stored(
                (release.hasCurrent() ? request.setRelease(release) : request).build(),
                Objects.requireNonNullElse(
                        CONFIG_PURGE.get(view, CONFIG_PURGE.ref(name)), ConfigPurge.getDefaultInstance()));
    }

    private void throwIfDenied(Principal principal, @Nullable ErrorDetail refusal) {
        if (refusal != null) {
            throw denials.deny(refusal, principal.name(), principal.caller().credentialLabel(), "GetConfigStatus");
        }
    }

    /**
     * Removes an instance's reason for rejecting the document, unless the caller may read all other documents that the
     * instance uses. The reason might quote their content, or that of a purged version.
     */
    private ConfigInstance redact(ReadReportsResponse.Row row, Grants grants, ConfigPurge purge) {
        boolean isPurged = row.getInstance().hasRejected()
                && ConfigPurgeKind.covers(purge, row.getInstance().getRejected().getRevision());
        return !isPurged
                        && row.getOtherDocumentsList().stream()
                                .allMatch(name -> isAllowed(grants, GET_CONFIG_RULE, name))
                ? row.getInstance()
                : row.getInstance().toBuilder()
                        .clearReason()
                        .setReasonHidden(true)
                        .build();
    }

    /** Checks access to a document by its name alone, without reading it. */
    private boolean isAllowed(Grants grants, RpcRule rule, String name) {
        return grants.checkAccess(rule, CONFIG.ref(name), null, access.clock().millis()) == null;
    }

    private static void validate(ReportConfigRequest request) {
        throwIfInvalid(
                new Check().atMost(ConfigReportLimits.REPORTS_MAX, request.getReportsCount(), "reports", "reports"));
        Check check = new Check();
        for (int i = 0; i < request.getReportsCount(); i++) {
            ConfigReport report = request.getReports(i);
            String fieldPrefix = "reports[" + i + "].";
            check.id(fieldPrefix + "name", report.getName())
                    .that(
                            !report.getInstance().isBlank(),
                            fieldPrefix + "instance",
                            "instance is empty",
                            "Specify the name of the reporting instance.")
                    .atMost(
                            ConfigReportLimits.INSTANCE_CHARS_MAX,
                            countCodePoints(report.getInstance()),
                            fieldPrefix + "instance",
                            "characters")
                    .atMost(
                            ConfigReportLimits.REASON_CHARS_MAX,
                            countCodePoints(report.getReason()),
                            fieldPrefix + "reason",
                            "characters")
                    .duration(fieldPrefix + "age", report.getAge())
                    .text(fieldPrefix + "peerId", report.getPeerId());
        }
        throwIfInvalid(check);
    }

    private static int countCodePoints(String text) {
        return text.codePointCount(0, text.length());
    }

    private static void throwIfInvalid(Check check) {
        check.error().ifPresent(error -> {
            throw new RegistryException(error);
        });
    }
}
