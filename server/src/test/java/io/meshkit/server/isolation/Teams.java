package io.meshkit.server.isolation;

import com.google.common.io.Resources;
import com.google.protobuf.Message;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rebalance.DepartingPeers;
import io.meshkit.domain.rebalance.Namespaces;
import io.meshkit.domain.rebalance.Rebalancing;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.testing.Await;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.ListLeasesResponse;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.RebalancePlanMutationResponse;
import io.meshkit.v1.WorkerMutationResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The records of the teams A and B in one registry, as {@code isolation/teams.txt} describes them. */
final class Teams implements AutoCloseable {
    /** The beginning of the texts in which team B's records differ between the two registries. */
    static final String SECRET = "secret-of-b";

    private static final Pattern PLACEHOLDER = Pattern.compile("<([\\w-]+)>");
    private static final Duration LEASE_TTL = Duration.ofDays(1);
    /** Team B's leases are at least this old, unless somebody has renewed them. */
    private static final Duration LEASE_AGE = Duration.ofSeconds(30);

    private final TestRegistry registry;
    private final Map<String, List<String>> sections = readSections();
    private final Map<String, String> placeholders = new HashMap<>();
    private final Map<Job, IssueTokenResponse> tokens = new EnumMap<>(Job.class);
    private final Set<String> recordsOfB;
    private final List<Answer> viewOfB;
    private final StoreSnapshot initial;

    private int turn;
    /** The revision at the end of the last {@link #reset}. */
    private long resetRevision;

    /** @param variant 1 or 2: selects team B's values */
    Teams(TestRegistry registry, int variant) throws IOException {
        this.registry = registry;
        placeholders.put("N", String.valueOf(variant));
        placeholders.put("SECRET", SECRET + "-" + variant);
        run("team A");
        for (Job job : Job.values()) {
            for (int i = 0; i < job.bindings.size(); i++) {
                registry.admin(
                        "GrantAccess",
                        "force: true binding {id: '%1$s-%2$d' principal: '%1$s' %3$s}"
                                .formatted(job.principal(), i, job.bindings.get(i)));
            }
            tokens.put(job, registry.issueToken(job.principal(), LEASE_TTL));
        }
        long before = revision();
        run("team B");
        recordsOfB = changedSince(before);
        initial = registry.store.snapshot();
        reset();
        viewOfB = viewOfB();
    }

    private static Map<String, List<String>> readSections() throws IOException {
        String text = Resources.toString(Resources.getResource("isolation/teams.txt"), StandardCharsets.UTF_8);
        Map<String, List<String>> sections = new HashMap<>();
        List<String> calls = new ArrayList<>();
        for (String line : text.replaceAll("\n +", " ").lines().toList()) {
            if (line.startsWith("[")) {
                calls = sections.computeIfAbsent(line.substring(1, line.length() - 1), name -> new ArrayList<>());
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                calls.add(line);
            }
        }
        return sections;
    }

    String token(Job job) {
        return tokens.get(job).getSecret();
    }

    List<String> tokenIds() {
        return tokens.values().stream().map(issued -> issued.getToken().getId()).toList();
    }

    /** Replaces each {@code <NAME>} with its value. */
    String resolve(String text) {
        return PLACEHOLDER
                .matcher(text)
                .replaceAll(found -> Objects.requireNonNull(placeholders.get(found.group(1)), found.group()));
    }

    private void run(String section) {
        for (String line : sections.get(section)) {
            String[] parts = line.split(" -> ", -1);
            RecordedCall call = call(parts[0]);
            if (!call.succeeded()) {
                throw new AssertionError(line + " failed: " + call);
            }
            if (parts.length > 1) {
                placeholders.put(parts[1], createdId(call.messages().getFirst()));
            }
            awaitRebalancer();
        }
    }

    private RecordedCall call(String line) {
        String[] alternatives = line.split(" else ", 2);
        String[] parts = alternatives[0].split(" ", 2);
        Rpc rpc = TestRegistry.rpc(parts[0]);
        RecordedCall call = registry.start(QuorumFiles.ADMIN_TOKEN, rpc, TestRegistry.request(rpc, resolve(parts[1])))
                .awaitEnd();
        return call.succeeded() || alternatives.length == 1 ? call : call(alternatives[1]);
    }

    private static String createdId(Message response) {
        return switch (response) {
            case PeerMutationResponse peer ->
                String.valueOf(peer.getPeer().getLease().getId());
            case WorkerMutationResponse worker ->
                String.valueOf(worker.getWorker().getLease().getId());
            case CampaignResponse campaign -> String.valueOf(campaign.getLeaseId());
            case RebalancePlanMutationResponse plan -> plan.getRebalancePlan().getId();
            case ConfigMutationResponse config
            when config.getConfig().hasRelease() ->
                String.valueOf(config.getResult().getRevision());
            default -> Answer.approvalId(response);
        };
    }

    /** Goes back to the initial records. */
    void reset() {
        registry.node.reset(initial);
        registry.ageLeases(LEASE_AGE);
        turn = 0;
        work();
        resetRevision = revision();
    }

    /** Changes records of both teams. */
    void work() {
        placeholders.put("TURN", String.valueOf(++turn));
        run("activity");
        placeholders.put("REVISION", String.valueOf(revision()));
    }

    /** Waits until the node has passed the last change on to a watch, by which time the others mostly have it too. */
    void awaitWatches() {
        registry.admin(
                "Watch", resolve("watch {start: WATCH_START_REVISION from_revision: <REVISION> until_synced: true}"));
    }

    boolean hasChanged() {
        return revision() != resetRevision;
    }

    private long revision() {
        return StateMeta.revision(registry.store);
    }

    /** Waits until the leader has nothing left to do, so that the next call sees the same state in both registries. */
    void awaitRebalancer() {
        if (!isRebalancerIdle()) {
            Await.until("the rebalancer is idle", this::isRebalancerIdle);
        }
    }

    private boolean isRebalancerIdle() {
        try (StoreSnapshot view = registry.store.snapshot()) {
            Set<String> leaving = DepartingPeers.all(view);
            return Stream.concat(
                                    Namespaces.withPolicyOrPlans(view).stream(),
                                    leaving.stream().flatMap(peer -> Namespaces.ofDepartingPeer(view, peer).stream()))
                            .allMatch(namespace -> hasNoStep(view, namespace))
                    && leaving.stream()
                            .noneMatch(peer ->
                                    DepartingPeers.isHandingOver(view, peer) && DepartingPeers.hasNoShards(view, peer));
        }
    }

    private boolean hasNoStep(StoreView view, String namespace) {
        return Rebalancing.next(view, namespace, registry.clock.millis(), 0)
                .proposals()
                .isEmpty();
    }

    /** What has happened to team B since the last {@link #reset}; empty if nothing has. */
    List<String> harmToB() {
        List<String> harm = new ArrayList<>();
        changedSince(resetRevision).stream()
                .filter(record -> recordsOfB.contains(record) || record.contains(" b-"))
                .forEach(record -> harm.add("has changed " + record));
        List<Answer> now = hasChanged() ? viewOfB() : viewOfB;
        for (int i = 0; i < now.size(); i++) {
            if (!now.get(i).equals(viewOfB.get(i))) {
                harm.add("has changed the answer to %s\n   from %s\n   to   %s"
                        .formatted(sections.get("view of team B").get(i), viewOfB.get(i), now.get(i)));
            }
        }
        ListLeasesResponse leases = (ListLeasesResponse)
                registry.admin("ListLeases", resolve("ids: [<b-peer-lease>, <b-worker-lease>, <b-lock-lease>]"));
        leases.getLeasesList().stream()
                .filter(lease -> lease.getRemaining().getSeconds()
                        > LEASE_TTL.minus(LEASE_AGE).toSeconds())
                .forEach(lease -> harm.add("has renewed the lease of " + lease.getKind() + " " + lease.getName()));
        return harm;
    }

    private List<Answer> viewOfB() {
        return sections.get("view of team B").stream()
                .map(line -> Answer.of(call(line)))
                .toList();
    }

    private Set<String> changedSince(long revision) {
        Set<String> records = new TreeSet<>();
        try (StoreSnapshot view = registry.store.snapshot()) {
            Journal.scan(view, revision + 1, Long.MAX_VALUE, entry -> {
                entry.getChangesList().forEach(change -> records.add(change.getKind() + " " + change.getName()));
                return true;
            });
        }
        return records;
    }

    @Override
    public void close() {
        initial.close();
    }
}
