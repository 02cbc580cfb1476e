package io.meshkit.server.quorum.certificates;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.RecordedAuthorities;
import io.meshkit.domain.policies.PolicyHandlers;
import io.meshkit.internal.v1.AuthorityNodeServiceGrpc;
import io.meshkit.internal.v1.FetchIssuingKeyRequest;
import io.meshkit.internal.v1.IssuingKey;
import io.meshkit.internal.v1.ReportAuthoritiesRequest;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.MemberAuthorities;
import io.meshkit.v1.PolicyRequirement;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizes this member's certificate authorities (CAs) and their signing keys with the replicated state and with
 * the other members, so that they survive the loss of any member. Each rotation of a CA creates a new generation. A
 * member trusts every newer generation that is recorded or that another member trusts, drops the retired ones, and
 * fetches the key of the newest issuing CA.
 *
 * <p>Generations only grow, so a member with old files catches up and cannot bring back a retired CA. Thread-safe;
 * methods may block.
 */
public final class Authorities {
    private static final Logger LOG = LoggerFactory.getLogger(Authorities.class);
    private static final long RPC_TIMEOUT_MS = 2_000;
    /** Includes time for the calls that the remote member makes itself. */
    private static final long SYNCHRONIZE_TIMEOUT_MS = 4 * RPC_TIMEOUT_MS;

    /** Whether a member fetches the CAs and keys that it lacks before it reports. */
    enum ReportMode {
        CURRENT,
        SYNCHRONIZE_FIRST
    }

    private final ServerConfig config;
    private final Replica replica;
    private final Supplier<List<Member>> members;
    private final LocalAuthorities localAuthorities;
    private final MemberCalls calls;
    private final AuthorityRecorder recorder;
    private final AtomicLong renewalTriggers = new AtomicLong();
    private volatile Optional<CurrentIssuer> memberIssuer = Optional.empty();
    private volatile List<String> problems = List.of();

    Authorities(
            ServerConfig config,
            Replica replica,
            Supplier<List<Member>> members,
            LocalAuthorities localAuthorities,
            MemberCalls calls) {
        this.config = config;
        this.replica = replica;
        this.members = members;
        this.localAuthorities = localAuthorities;
        this.calls = calls;
        this.recorder = new AuthorityRecorder(replica);
    }

    LocalAuthorities localAuthorities() {
        return localAuthorities;
    }

    /** Returns the ids of the policies that require approvals for new tokens or certificates. */
    List<String> policiesThatGuardCredentials() {
        try (StoreSnapshot view = replica.snapshot()) {
            return Stream.of("IssueToken", "IssueJoinToken")
                    .flatMap(verb -> PolicyHandlers.requirements(view, verb, null).stream())
                    .filter(requirement -> requirement.getKind() == PolicyRequirement.Kind.APPROVAL)
                    .map(PolicyRequirement::getPolicy)
                    .distinct()
                    .toList();
        }
    }

    /** Returns the CAs that are recorded in the replicated state. */
    List<AuthorityRecord> recordedCas() {
        return recorder.recordedCas();
    }

    /** Returns the CA that signs the certificates of members, as of the last synchronization. */
    Optional<CurrentIssuer> memberIssuer() {
        return memberIssuer;
    }

    /** Returns a counter that grows whenever this member should check its own certificate without delay. */
    long renewalTriggers() {
        return renewalTriggers.get();
    }

    /** Returns the CAs that this member trusts and issues with, optionally after synchronizing them. */
    public MemberAuthorities report(boolean synchronize) {
        if (synchronize) {
            synchronize();
            renewalTriggers.incrementAndGet();
        }
        return localAuthorities.report(synchronize).toBuilder()
                .addAllProblems(problems)
                .build();
    }

    /** Returns the issuing key of that kind, for another member. */
    public IssuingKey share(AuthorityKind kind) {
        return localAuthorities.exportSigningKey(CaKind.of(kind));
    }

    /** Stores an issuing key received from another member, and returns the updated report. */
    public MemberAuthorities store(IssuingKey key) {
        localAuthorities.store(key);
        return report(false);
    }

    /** Sends a new CA's key to a member. The member fsyncs it, so the call may use the whole deadline. */
    void sendKey(NodeId member, IssuingKey key, Deadline deadline) {
        if (member.equals(replica.self())) {
            localAuthorities.store(key);
        } else {
            var unused = Waits.await(
                    calls.call(
                            member,
                            AuthorityNodeServiceGrpc.getStoreKeyMethod(),
                            key,
                            Math.max(1, deadline.remainingMs())),
                    deadline);
        }
    }

    /** Collects the reports of all members. An unreachable member's report contains an error. */
    List<MemberAuthorities> reports(ReportMode mode) {
        return reports(mode, 0);
    }

    /** Like {@link #reports(ReportMode)}, but gives a slow member at least this long to answer. */
    List<MemberAuthorities> reports(ReportMode mode, long timeoutMsMin) {
        List<CompletableFuture<MemberAuthorities>> pendingReports = members.get().stream()
                .map(Member::id)
                .filter(member -> !member.equals(replica.self()))
                .map(member -> requestReport(member, mode, timeoutMsMin))
                .toList();
        return Stream.concat(
                        Stream.of(report(mode == ReportMode.SYNCHRONIZE_FIRST)),
                        pendingReports.stream().map(CompletableFuture::join))
                .sorted(Comparator.comparing(MemberAuthorities::getNode))
                .toList();
    }

    /** Has another member fetch the CAs and keys that it lacks, and waits for it. A failure is ignored. */
    void synchronizeMember(NodeId member) {
        var unused = requestReport(member, ReportMode.SYNCHRONIZE_FIRST, SYNCHRONIZE_TIMEOUT_MS)
                .join();
    }

    private CompletableFuture<MemberAuthorities> requestReport(NodeId member, ReportMode mode, long timeoutMsMin) {
        boolean synchronize = mode == ReportMode.SYNCHRONIZE_FIRST;
        long timeoutMs = Math.max(timeoutMsMin, synchronize ? SYNCHRONIZE_TIMEOUT_MS : RPC_TIMEOUT_MS);
        return calls.call(
                        member,
                        AuthorityNodeServiceGrpc.getReportMethod(),
                        ReportAuthoritiesRequest.newBuilder()
                                .setSynchronize(synchronize)
                                .build(),
                        timeoutMs)
                .exceptionally(failure -> MemberAuthorities.newBuilder()
                        .setNode(member.value())
                        .setError(String.valueOf(
                                Waits.asRegistryException(failure).getMessage()))
                        .build());
    }

    /** Fetches the CAs and keys that this member lacks. A failure is logged, and reported until an attempt succeeds. */
    void synchronize() {

        List<MemberAuthorities> reports = reports(ReportMode.CURRENT, SYNCHRONIZE_TIMEOUT_MS / 2);
        List<AuthorityRecord> knownCas = recorder.recordedCas();
        for (MemberAuthorities report : reports) {
            knownCas = RecordedAuthorities.merge(knownCas, AuthorityRecorder.toRecords(report));
        }
        List<String> failures = new ArrayList<>();
        for (CaKind kind : CaKind.values()) {
            try {
                // Generation 0 marks a CA that the registry does not manage. If no member has a managed CA of this
                // kind, the operator has replaced them with their own, so leave the trust files alone.
                if (reports.stream().flatMap(kind::casIn).anyMatch(ca -> ca.getGeneration() > 0)) {
                    updateTrust(kind, knownCas);
                }
                // Only the CAs with which the registry itself signs have their keys on the nodes.
                if (kind.authority.isOnNodes()) {
                    fetchIssuingKey(kind, reports);
                }
            } catch (IOException | RegistryException e) {
                failures.add("the " + kind.displayName + " cannot be updated: " + FileErrors.describe(e));
            }
        }
        try {
            recorder.record(localAuthorities.report(false));
        } catch (RegistryException e) {
            // An election or a slow commit must not stop a rotation. The leader records the CAs at its next check.
            if (e.code().retryable()) {
                LOG.warn("Failed to record the CAs in the replicated state; will retry: {}", e.getMessage());
            } else {
                failures.add("the CAs cannot be recorded in the replicated state: " + e.getMessage());
            }
        }
        failures.stream()
                .filter(failure -> !problems.contains(failure))
                .forEach(failure -> LOG.warn(
                        "Failed to synchronize the CAs; will retry: {}. A CA rotation cannot proceed"
                                + " meanwhile. If this persists, run: omnirelay quorum ca status",
                        failure));
        problems = List.copyOf(failures);
    }

    private void updateTrust(CaKind kind, List<AuthorityRecord> knownCas) throws IOException {
        // Skip generations that this member has already retired, and generation 1, which it has from the start. The
        // last of the kind's files is this node's own trust file.
        int oldestLocalGeneration = kind.files(config).getLast().authorities().stream()
                .mapToInt(ca -> kind.generation(config, ca))
                .min()
                .orElse(1);
        for (AuthorityRecord knownCa : knownCas) {
            if (knownCa.getKind() == kind.proto
                    && knownCa.getGeneration() >= Math.max(2, oldestLocalGeneration)
                    && !knownCa.getCertificate().isEmpty()) {
                localAuthorities.trust(kind, LocalAuthorities.parse(knownCa.getCertificate()));
            }
        }
        int retiredGeneration = RecordedAuthorities.newestRetiredGeneration(knownCas, kind.proto);
        if (retiredGeneration > 0) {
            localAuthorities.retireBefore(kind, retiredGeneration + 1);
        }
    }

    private void fetchIssuingKey(CaKind kind, List<MemberAuthorities> reports) {
        Optional<CurrentIssuer> currentIssuer = CurrentIssuer.findNewest(config, kind, reports);
        if (kind == CaKind.MEMBER) {
            memberIssuer = currentIssuer;
        }
        // The holders are the members that have the issuing CA's key.
        if (currentIssuer.isEmpty()
                || currentIssuer.get().holders().contains(replica.self())
                || !localAuthorities.fetchesKeys(kind)) {
            return;
        }
        for (NodeId holder : currentIssuer.get().holders()) {
            IssuingKey key;
            try {
                FetchIssuingKeyRequest request =
                        FetchIssuingKeyRequest.newBuilder().setKind(kind.proto).build();
                key = Waits.await(
                        calls.call(holder, AuthorityNodeServiceGrpc.getFetchKeyMethod(), request, RPC_TIMEOUT_MS),
                        Deadline.inMs(RPC_TIMEOUT_MS));
            } catch (RegistryException e) {
                LOG.debug("{} did not share the key of the {}: {}", holder, kind.displayName, e.getMessage());
                continue;
            }
            localAuthorities.store(key);
            return;
        }
    }

    public void register(MetricRegistry metrics) {
        for (CaKind kind : CaKind.ISSUING) {
            metrics.register("meshkit_issuing_key{ca=\"" + kind.label() + "\"}", (Gauge<Number>)
                    () -> localAuthorities.issuingGauge(kind));
        }
    }
}
