package io.meshkit.domain.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Commands;
import io.meshkit.domain.FeatureGatedFields;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.config.PurgeSteps;
import io.meshkit.domain.config.PurgedHashes;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.replication.CredentialPages;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CallerRow;
import io.meshkit.v1.Command;
import io.meshkit.v1.CopyCredentialsRequest;
import io.meshkit.v1.CopyPurgedContentRequest;
import io.meshkit.v1.Credential;
import io.meshkit.v1.ListPurgedContentRequest;
import io.meshkit.v1.ListSharedCredentialsRequest;
import io.meshkit.v1.RecordCallersRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.SharedCredentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Two regions of real state machines, and the credentials that people hold. It checks the invariants after each call. */
final class World implements AutoCloseable {
    final Mesh mesh;
    final int featureLevel;
    final List<Step> steps = new ArrayList<>();

    /** Every credential that was ever issued, whether or not it still works. */
    final List<Caller> credentials = new ArrayList<>(List.of(Registry.ROOT));

    /** The first step of the run that has shown each fault. */
    final SortedMap<String, Integer> faults = new TreeMap<>();

    private final List<Invariant> invariants = List.of(
            new EndedAccess(this),
            new AdministratorRemains(this),
            new PredictionsHold(this),
            new PoliciesHold(this),
            new WritesAreExact(this),
            new DecisionsStand(this),
            new HistoryIsTrue(this),
            new PurgesHold(this));
    private int requestCount;

    World(int featureLevel) {
        this.featureLevel = featureLevel;
        this.mesh = new Mesh(ReplicationScope.getDefaultInstance(), this::newQuorum, "eu", "us");
        mesh.regions.keySet().forEach(region -> notice(region, Registry.ROOT));
    }

    private Registry newQuorum(String name) {
        Registry registry = new Registry().atLevel(featureLevel);
        Mesh.installKey(registry, name);
        registry.seedAccess();
        return registry;
    }

    Registry registry(String region) {
        return mesh.regions.get(region);
    }

    String primary() {
        return Topology.of(mesh.store("eu")).primary();
    }

    long nowMs() {
        return registry("eu").nowMs;
    }

    void advance(long ms) {
        long nowMs = mesh.regions.values().stream()
                        .mapToLong(registry -> registry.nowMs)
                        .max()
                        .orElseThrow()
                + ms;
        mesh.regions.values().forEach(registry -> registry.nowMs = nowMs);
    }

    SortedMap<String, RegistryRecord> records(String region) {
        SortedMap<String, RegistryRecord> records = new TreeMap<>();
        RecordKinds.ALL.forEach(kind -> addRecords(kind, mesh.store(region), records));
        return records;
    }

    private static <T extends Message> void addRecords(
            RecordKind<T> kind, StoreView view, Map<String, RegistryRecord> records) {
        kind.forEach(
                view,
                record -> records.put(kind.name() + "/" + kind.refOf(record).name(), kind.wrap(record)));
    }

    /** Returns the command as a member at this feature level understands it. */
    Command command(Caller caller, Message request) {
        return FeatureGatedFields.FOR_COMMANDS.stripFieldsAbove(featureLevel, Commands.wrap(request, caller));
    }

    Registry.Answer dryRun(String region, Caller caller, Message request) {
        Command command = command(caller, request);
        return Registry.answer(command, new RegistryStateMachine().dryRun(mesh.store(region), command, nowMs()));
    }

    /** Sends the request, under a new request id unless it has one. */
    Step send(String region, Caller caller, Message given) {
        Message request = Requests.options(given).getRequestId().isEmpty()
                ? Registry.with(given, options -> options.setRequestId(newRequestId()))
                : given;
        advance(1_000);
        invariants.forEach(invariant -> invariant.prepare(region, caller, request));
        SortedMap<String, RegistryRecord> before = records(region);
        Registry.Answer dryRun = dryRun(region, caller, request);
        Registry.Answer answer = registry(region).apply(command(caller, request));
        return complete(new Step(region, caller, request, dryRun, answer, before, records(region)));
    }

    /** Checks a step, and takes the credentials that it has issued. */
    Step complete(Step step) {
        steps.add(step);
        invariants.forEach(invariant -> invariant.check(step));
        for (Step.Change change : step.changes()) {
            RegistryRecord record = change.after();
            if (change.isCreation() && record.hasToken()) {
                credentials.add(caller(record.getToken().getPrincipal(), Caller.TOKEN_METHOD, change.name()));
            } else if (change.isCreation() && record.hasJoinToken()) {
                credentials.add(caller("join:" + change.name(), Caller.JOIN_METHOD, change.name()));
            } else if (change.isCreation() && record.hasCertificate()) {
                credentials.add(caller(record.getCertificate().getSpiffeId(), Caller.MTLS_METHOD, change.name()));
                notice(step.region(), credentials.getLast());
            }
        }
        return step;
    }

    String newRequestId() {
        return "w-" + ++requestCount;
    }

    private static Caller caller(String principal, String method, String id) {
        return new Caller(
                principal, Credential.newBuilder().setMethod(method).setId(id).build());
    }

    /** Gives a person a new JWT. */
    void signIn(String principal, String group) {
        advance(1_000);
        Caller caller = new Caller(
                principal,
                Credential.newBuilder()
                        .setMethod(Caller.JWT_METHOD)
                        .addGroups(group)
                        .setIssuedAtMs(nowMs())
                        .build());
        credentials.add(caller);
        mesh.regions.keySet().forEach(region -> notice(region, caller));
    }

    /** Does what a node does when it has authenticated such a caller. */
    private void notice(String region, Caller caller) {
        if (featureLevel >= FeatureLevel.ACCESS_GUARDS) {
            CallerRow.Builder row =
                    CallerRow.newBuilder().setPrincipal(caller.principal()).setCredential(caller.credential());
            registry(region)
                    .apply(Mesh.system(
                            RecordCallersRequest.newBuilder().addCallers(row).build()));
        }
    }

    /** Does what a region's leader does while credentials are shared. */
    void copyCredentials(String from, String to) {
        SharedCredentials page = CredentialPages.list(
                        mesh.store(from), "q-" + from, ListSharedCredentialsRequest.getDefaultInstance())
                .getCredentials();
        registry(to)
                .apply(Mesh.system(
                        CopyCredentialsRequest.newBuilder().setCredentials(page).build()));
    }

    /** Does what the regions' leaders do after a purge. */
    void finishPurges() {
        mesh.settle();
        for (String region : mesh.regions.keySet()) {
            for (String other : featureLevel >= FeatureLevel.PURGE_HASHES ? mesh.regions.keySet() : Set.<String>of()) {
                var page = PurgedHashes.list(mesh.store(other), ListPurgedContentRequest.getDefaultInstance());
                registry(region)
                        .apply(Mesh.system(CopyPurgedContentRequest.newBuilder()
                                .addAllHashes(page.getHashesList())
                                .build()));
            }
            for (Message step; (step = PurgeSteps.nextRequest(mesh.store(region), 1)) != null; ) {
                assertThat(registry(region).apply(Mesh.system(step)).error()).isNull();
            }
        }
    }

    void report(String fault) {
        faults.putIfAbsent(fault, steps.size());
    }

    @Override
    public void close() {
        mesh.regions.values().forEach(Registry::close);
    }
}
