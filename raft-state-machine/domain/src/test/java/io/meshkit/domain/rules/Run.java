package io.meshkit.domain.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.config.ConfigHistory;
import io.meshkit.domain.config.Version;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.EndAccessRequest;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.FileMode;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.LabelPeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RenewCertificateRequest;
import io.meshkit.v1.RestoreFinish;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.ShareCredentialsRequest;
import io.meshkit.v1.StartExperimentRequest;
import io.meshkit.v1.UpdatePeerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** One random sequence of what people, jobs and leaders do to a {@link World}. */
final class Run {
    /** A run spends half of its random mutations on these, because the rules concern them most. */
    private static final List<String> FREQUENT_RPCS = List.of(
            "GrantAccess",
            "GrantAccess",
            "RevokeAccess",
            "RevokeAccess",
            "EndAccess",
            "IssueToken",
            "RevokeToken",
            "PutActionPolicy",
            "PutActionPolicy",
            "DeleteActionPolicy",
            "PutConfig",
            "PatchConfig",
            "PatchConfig",
            "RegisterPeer",
            "UpdatePeer",
            "UpsertShard",
            "Transact");

    private final World world;
    private final long seed;
    private final Random random;

    /** The steps that have requested an approval. */
    private final List<Step> approvalRequests = new ArrayList<>();

    /** Earlier states, from which files and restores come. */
    private final List<Backup> backups = new ArrayList<>();

    Run(World world, long seed) {
        this.world = world;
        this.seed = seed;
        this.random = new Random(seed);
    }

    void play(int events) {
        setUp();
        for (int i = 0; i < events; i++) {
            switch ((Integer) random.nextInt(100)) {
                case Integer roll when roll < 30 -> mutate(RandomRequests.prototypeOf(any(FREQUENT_RPCS)));
                case Integer roll when roll < 40 -> useHistory();
                case Integer roll when roll < 66 -> mutateOneTopic(anyPrototype(false));
                case Integer roll when roll < 78 -> continueApproval();
                case Integer roll when roll < 83 -> applyOldFile();
                case Integer roll when roll < 86 -> updateTwiceWithOneRequestId();
                case Integer roll when roll < 89 -> signIn();
                case Integer roll when roll < 92 -> backups.add(Backup.of(world.registry(world.primary()), "q"));
                case Integer roll when roll < 96 -> world.mesh.settle();
                case Integer roll when roll < 99 -> shareCredentials();
                default -> restoreOrFailOver();
            }
        }
        // These can take the regions apart, so they come last.
        world.mesh.settle();
        for (int i = 0; i < 4 && !world.primary().isEmpty(); i++) {
            mutate(anyPrototype(true));
        }
    }

    private void setUp() {
        for (String binding : List.of(
                "principal: 'ann' role: 'mesh.admin'",
                "principal: 'bob' role: '" + any(List.of("mesh.admin", "mesh.operate")) + "'",
                "principal: 'team' role: 'mesh.operate' configs: 'config-*'",
                "group: 'jwt.corp:admins' role: '" + any(List.of("mesh.admin", "mesh.read")) + "'",
                "group: 'jwt.corp:ops' role: 'mesh.operate'")) {
            prepare("eu", "GrantAccess binding {" + binding + "}");
        }
        for (String principal : List.of("ann", "bob", "team")) {
            for (String region : List.of("eu", "us")) {
                IssueTokenRequest token = (IssueTokenRequest) next(region, IssueTokenRequest.getDefaultInstance());
                world.send(
                        region,
                        Registry.ROOT,
                        token.toBuilder().setPrincipal(principal).clearTtl().build());
            }
        }
        prepare("eu", "RegisterPeer peer {id: 'peer-1'}");
        prepare("eu", "RegisterPeer peer {id: 'peer-2'}");
        prepare("eu", "UpsertShard shard {namespace: 'n' shard_id: 's1' owner_node_id: 'peer-1'}");
        prepare("eu", "PutConfig name: 'config-1' document {}");
        // Random events rarely combine these steps, because policies and ended access soon refuse one of them.
        if (world.featureLevel == FeatureLevel.NEWEST && seed % 10 == 3) {
            applyExportAfterRestore();
        } else if (world.featureLevel == FeatureLevel.NEWEST && seed % 10 == 4) {
            purgeWithApproval();
        }
        if (random.nextBoolean()) {
            prepare("eu", "ShareCredentials ");
        }
        if (random.nextInt(3) > 0) {
            String verb = any(List.of("PutConfig", "GrantAccess"));
            prepare("eu", "PutActionPolicy action_policy {id: 'first' verbs: '" + verb + "' required_approvals: 1}");
        }
        world.signIn("jwt.corp:cy", "jwt.corp:admins");
        world.signIn("jwt.corp:di", "jwt.corp:ops");
        world.mesh.settle();
    }

    private void prepare(String region, String request) {
        assertThat(world.send(region, Registry.ROOT, Make.request(request))
                        .answer()
                        .error())
                .isNull();
    }

    /** Rolls back to, or purges, a version that a document has had; or makes the history more varied. */
    private void useHistory() {
        String region = world.primary();
        String name = any(List.of("config-1", "config-2"));
        List<Version> versions = ConfigHistory.listVersions(world.mesh.store(region), name);
        long revision = versions.isEmpty() ? 1 : any(versions).summary().getRevision();
        switch (random.nextInt(7)) {
            case 0, 1 ->
                sendAsAnyone(
                        region,
                        "PutConfig name: '" + name + "' from_revision: " + revision + " allow_withdrawn: "
                                + (random.nextInt(4) == 0));
            case 2 -> sendAsAnyone(region, "PurgeConfig name: '" + name + "' revisions: " + revision);
            case 3 -> backups.add(Backup.of(world.registry(region), "q"));
            case 4 -> {
                if (!backups.isEmpty()) {
                    world.mesh.settle();
                    restore(region, any(backups));
                    world.mesh.settle();
                }
            }
            default ->
                mutate(RandomRequests.prototypeOf(any(List.of("PutConfig", "ReleaseConfig", "AbortConfigRelease"))));
        }
    }

    private void sendAsAnyone(String region, String text) {
        Message request = Requests.withOptions(Make.request(text), Make.TICKET);
        send(region, callerFor(region, request), request);
    }

    private void signIn() {
        if (random.nextBoolean()) {
            world.signIn("jwt.corp:cy", "jwt.corp:admins");
        } else {
            world.signIn("jwt.corp:di", "jwt.corp:ops");
        }
    }

    private Message anyPrototype(boolean changesRegions) {
        return any(RandomRequests.PROTOTYPES.stream()
                .filter(prototype -> changesRegions(prototype) == changesRegions)
                .toList());
    }

    /** Many RPCs need the effect of another one from the same file, as Join needs IssueJoinToken. */
    private void mutateOneTopic(Message first) {
        List<Message> related = RandomRequests.PROTOTYPES.stream()
                .filter(prototype -> !changesRegions(prototype)
                        && prototype
                                .getDescriptorForType()
                                .getFile()
                                .equals(first.getDescriptorForType().getFile()))
                .toList();
        mutate(first);
        while (random.nextInt(3) > 0) {
            mutate(any(related));
        }
    }

    private static boolean changesRegions(Message prototype) {
        return prototype.getDescriptorForType().getFile().getName().endsWith("replication.proto")
                && !(prototype instanceof ShareCredentialsRequest);
    }

    private Message next(String region, Message prototype) {
        return new RandomRequests(random, world.records(region).values()).next(prototype);
    }

    private void mutate(Message prototype) {
        String region = random.nextInt(8) == 0 ? any(List.of("eu", "us")) : world.primary();
        Message request = next(region, prototype);
        Caller caller = callerFor(region, request);
        if (request instanceof EndAccessRequest end && world.featureLevel < FeatureLevel.ACCESS_GUARDS) {
            new EarlierAccessEnd(world, region, caller).run(end);
            return;
        }
        if (request instanceof StartExperimentRequest start) {
            Registry.Answer plan =
                    world.dryRun(region, caller, Registry.with(start, options -> options.setDryRun(true)));
            request = plan.isRejected()
                    ? start
                    : start.toBuilder()
                            .setConfirmation(
                                    plan.<Experiment>record("experiment").getConfirmation())
                            .build();
        }
        send(region, caller, request);
    }

    /** Sends the request, and asks for an approval if it needs one. */
    private void send(String region, Caller caller, Message request) {
        Registry.Answer answer = world.send(region, caller, request).answer();
        if (answer.isRejected() && answer.error().getField().equals("options.approvalId")) {
            Step step = world.send(region, caller, Registry.with(request, options -> options.setRequestApproval(true)));
            if (!step.answer().isRejected()) {
                approvalRequests.add(step);
                if (random.nextBoolean()) {
                    vote(step);
                }
            }
        }
    }

    /** Mostly chooses a credential that may use the RPC. */
    private Caller callerFor(String region, Message request) {
        List<Caller> allowed = world.credentials.stream()
                .filter(caller -> !(request instanceof RenewCertificateRequest)
                        || caller.credential().getMethod().equals(Caller.MTLS_METHOD))
                .filter(caller -> request instanceof JoinRequest
                        ? caller.credential().getMethod().equals(Caller.JOIN_METHOD)
                        : AccessResolver.resolve(world.mesh.store(region), caller)
                                        .checkAccess(request, world.nowMs())
                                == null)
                .toList();
        return any(allowed.isEmpty() || random.nextInt(10) == 0 ? world.credentials : allowed);
    }

    private void continueApproval() {
        approvalRequests.removeIf(step -> !world.records(step.region())
                .containsKey("approval/" + step.answer().result().getApprovalId()));
        if (approvalRequests.isEmpty()) {
            return;
        }
        Step requested = any(approvalRequests);
        if (random.nextBoolean()) {
            vote(requested);
        } else {
            useApproval(requested);
        }
    }

    /** Sometimes the voter's access ends afterwards, or that of the principal who would get a binding. */
    private void vote(Step requested) {
        String id = requested.answer().result().getApprovalId();
        String region = requested.region();
        Message vote = ApproveMutationRequest.newBuilder()
                .setId(id)
                .setOptions(Make.TICKET)
                .build();
        Step step = world.send(region, callerFor(region, requested.request()), vote);
        if (step.isApplied() && random.nextInt(6) == 0) {
            endAccessOf(step.caller().principal());
        } else if (step.isApplied()
                && requested.request() instanceof GrantAccessRequest grant
                && random.nextBoolean()) {
            endAccessOf(grant.getBinding().getPrincipal());
            useApproval(requested);
        }
    }

    private void useApproval(Step requested) {
        String id = requested.answer().result().getApprovalId();
        String region = requested.region();
        // A node chooses a new id in each attempt.
        Message request = requested.request() instanceof IssueTokenRequest issue
                ? issue.toBuilder().setTokenId("t-" + world.newRequestId()).build()
                : requested.request();
        world.send(
                region,
                requested.caller(),
                Registry.with(
                        request,
                        options ->
                                options.clearRequestId().clearRequestApproval().setApprovalId(id)));
    }

    private void endAccessOf(String principal) {
        EndAccessRequest request =
                EndAccessRequest.newBuilder().setPrincipal(principal).build();
        Caller caller = callerFor(world.primary(), request);
        if (world.featureLevel < FeatureLevel.ACCESS_GUARDS) {
            new EarlierAccessEnd(world, world.primary(), caller).run(request);
        } else {
            world.send(world.primary(), caller, request);
        }
    }

    /** Writes one record as it was in an earlier state, as {@code mesh apply} does. */
    private void applyOldFile() {
        if (backups.isEmpty()) {
            return;
        }
        List<Message> requests = writesOf(any(backups));
        if (!requests.isEmpty()) {
            applyFile(any(requests));
        }
    }

    private static List<Message> writesOf(Backup export) {
        return export.records().stream()
                .flatMap(record -> DecisionsStand.writeOf(record).stream())
                .toList();
    }

    private void applyFile(Message write) {
        Message request = Requests.withOptions(
                write,
                Make.TICKET.toBuilder()
                        .setRequestId("import-" + world.newRequestId())
                        .setFileMode(seed % 4 == 1 ? FileMode.FILE_MODE_SET : FileMode.FILE_MODE_APPLY)
                        .setUndoDecision(random.nextInt(5) == 0)
                        .build());
        world.send(world.primary(), callerFor(world.primary(), request), request);
    }

    private void putNumber(String name, int value) {
        prepare(
                "eu",
                "PutConfig name: '%s' document {fields {key: 'k' value {number_value: %d}}}".formatted(name, value));
    }

    private void applyExportAfterRestore() {
        putNumber("config-3", 1);
        Backup backup = Backup.of(world.registry("eu"), "q");
        putNumber("config-1", 1);
        putNumber("config-2", 1);
        prepare("eu", "DeleteConfig name: 'config-3'");
        Backup export = Backup.of(world.registry("eu"), "q");
        world.mesh.settle();
        restore("eu", backup);
        world.mesh.settle();
        writesOf(export).stream().filter(PutConfigRequest.class::isInstance).forEach(this::applyFile);
        applyFile(Make.request("DeleteConfig name: 'config-3'"));
    }

    private void purgeWithApproval() {
        prepare("eu", "PutActionPolicy action_policy {id: 'purges' verbs: 'PurgeConfig' required_approvals: 1}");
        putNumber("config-1", 1);
        send(
                "eu",
                Registry.ROOT,
                Requests.withOptions(Make.request("PurgeConfig name: 'config-1' all: true"), Make.TICKET));
        Step requested = approvalRequests.getLast();
        Message vote = ApproveMutationRequest.newBuilder()
                .setId(requested.answer().result().getApprovalId())
                .build();
        world.credentials.stream()
                .filter(caller -> caller.principal().equals("ann"))
                .toList()
                .forEach(ann -> world.send("eu", ann, vote));
        putNumber(seed % 20 == 4 ? "config-1" : "config-2", 2);
        useApproval(requested);
    }

    /** Reads and writes a record twice, as a command that is repeated with its request id does. */
    private void updateTwiceWithOneRequestId() {
        String region = world.primary();
        Message request = next(region, LabelPeerRequest.getDefaultInstance());
        Caller caller = callerFor(region, request);
        String requestId = world.newRequestId();
        for (int attempt = 0; attempt < 2; attempt++) {
            RegistryRecord read = world.records(region)
                    .getOrDefault("peer/" + ((LabelPeerRequest) request).getId(), RegistryRecord.getDefaultInstance());
            if (random.nextInt(3) == 0) {
                mutate(UpdatePeerRequest.getDefaultInstance());
            }
            String etag = Etags.etagOf(read.getPeer().getMeta());
            world.send(
                    region,
                    caller,
                    Registry.with(
                            request, options -> options.setRequestId(requestId).setIfMatch(etag)));
        }
    }

    private void shareCredentials() {
        world.copyCredentials("eu", "us");
        world.copyCredentials("us", "eu");
    }

    private void restoreOrFailOver() {
        world.mesh.settle();
        String region = world.primary();
        if (backups.isEmpty() || random.nextBoolean()) {
            Message promotion = world.mesh
                    .promotion(region, region.equals("eu") ? "us" : "eu")
                    .setAllowLockout(true)
                    .build();
            send(region, callerFor(region, promotion), promotion);
        } else {
            restore(region, any(backups));
        }
        world.mesh.settle();
    }

    private void restore(String region, Backup backup) {
        Message begin = Backup.step()
                .setOptions(Make.TICKET)
                .setBegin(backup.begin().setRestoreAccess(random.nextBoolean()).setSkipLeaseWait(true))
                .build();
        Caller caller = callerFor(region, begin);
        RestorePart.Builder part = RestorePart.newBuilder().setNumber(1).addAllRecords(backup.records());
        Message check = Backup.step()
                .setOptions(MutationOptions.newBuilder().setDryRun(true))
                .setCheck(part)
                .build();
        boolean isPurged = world.featureLevel >= FeatureLevel.PURGE_HASHES
                && world.dryRun(region, caller, check).isRejected();
        if ((!isPurged || random.nextBoolean())
                && world.send(region, caller, begin).isApplied()) {
            world.send(
                    region,
                    caller,
                    Backup.step().setPart(part.setAllowPurged(isPurged)).build());
            world.advance(400_000);
            Step finish = world.send(
                    region,
                    caller,
                    Backup.step()
                            .setFinish(RestoreFinish.newBuilder().setParts(1))
                            .build());
            if (!finish.isApplied()) {
                world.report("7: a restore that has begun cannot finish");
            }
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
