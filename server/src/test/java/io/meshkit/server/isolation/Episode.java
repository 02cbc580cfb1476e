package io.meshkit.server.isolation;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.options.VerbKind;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.isolation.Dictionary.Use;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.TransactionOperation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The calls of one RPC with one of team A's credentials.
 *
 * <p>It first looks for a request that succeeds, guided by the errors. It then changes one field at a time to name team
 * B's records. A mutation is sent as a dry run, for real, in a transaction and through an approval. The calls depend
 * only on the seed and on the answers, so two registries get the same calls for as long as they give the same answers.
 */
final class Episode {
    private static final int SEARCH_CALLS_MAX = 400;
    /** For an RPC that {@code CanI} does not allow, or does not know because it belongs to the compatible API. */
    private static final int DOUBTFUL_CALLS_MAX = 8;

    /** These need a join token, a certificate or a renewable token, whose id would differ between the registries. */
    private static final Set<String> WITHOUT_RECORDS =
            Set.of("Join", "RenewCertificate", "RenewToken", "GetCertificate", "GetJoinToken");

    private static final int USUAL_VARIANTS_MAX = 24;
    private static final int OTHER_VARIANTS_MAX = 4;
    private static final int LIMITED_VARIANTS_MAX = 8;
    private static final int PAGES_MAX = 6;

    /** An operation that needs an approval, so that its whole transaction does. */
    private static final String REVIEWED =
            "operations {set_shard_status {namespace: 'a-batch' shard_id: 'reviewed' status: SHARD_STATUS_PAUSED}}";

    /** Team A's records, as {@code CanI} describes them. */
    private static final List<String> TARGETS = List.of(
            "namespace: 'a-jobs'",
            "cluster_id: 'a-eu' peer_role: 'a-web'",
            "peer_role: 'worker' labels {key: 'meshkit.io/namespace' value: 'a-jobs'}",
            "name: 'a-web'");

    /** @param call the credential, the RPC and the request */
    record Step(String call, Answer answer) {}

    final List<Step> steps = new ArrayList<>();
    /** What the calls have done to team B, or have shown of its values. */
    final List<String> findings = new ArrayList<>();

    final Rpc rpc;
    final Job job;
    /** Whether the first requests have failed, although {@code CanI} allows the RPC. */
    boolean allowed;

    boolean succeeded;

    /** The other RPCs that have succeeded, which need what this one creates. */
    final List<Rpc> alsoSucceeded = new ArrayList<>();

    /** Whether the RPC has given a result that is limited to what team A may read. */
    boolean wasLimited;

    private final TestRegistry registry;
    private final Teams teams;
    private final Random random;
    private final List<RecordedCall> streams = new ArrayList<>();
    private int requests;

    Episode(TestRegistry registry, Teams teams, Rpc rpc, Job job, long seed) {
        this.registry = registry;
        this.teams = teams;
        this.rpc = rpc;
        this.job = job;
        this.random = new Random(seed * 1_000_003 + toString().hashCode());
    }

    void run() {
        Descriptor type = TestRegistry.request(rpc, "").getDescriptorForType();
        tryLimited(type);
        Draft draft = Draft.random(type, random);
        Answer answer = probe(draft);
        if (!answer.succeeded() && answer.error().getMessage().equals(job.principal() + " may not use " + rpc.name())) {
            return; // The node has refused the RPC without looking at the request.
        }
        int callsMax = draft.variants(Use.USUAL).isEmpty() ? 2 : DOUBTFUL_CALLS_MAX;
        for (int calls = 1; !answer.succeeded(); calls++) {
            if (calls == callsMax) {
                allowed = !WITHOUT_RECORDS.contains(rpc.name())
                        && TARGETS.stream().anyMatch(this::isAllowedOn);
            }
            if (calls >= (allowed ? SEARCH_CALLS_MAX : callsMax)) {
                break;
            }
            draft = draft.repaired(answer.error().getField(), random);
            answer = probe(draft);
        }
        succeeded = answer.succeeded();
        if (succeeded && isMutation()) {
            new Mutation(draft).send(anyWay());
        }
        tryVariants(draft.variants(Use.USUAL), succeeded ? USUAL_VARIANTS_MAX : OTHER_VARIANTS_MAX);
        if (succeeded) {
            tryVariants(draft.variants(Use.OPTIONAL), OTHER_VARIANTS_MAX);
            tryVariants(draft.variants(Use.UNKNOWN), OTHER_VARIANTS_MAX);
        }
        endStreams();
    }

    /** Asks for all that team A may read, without a filter and then with filters that name team B. */
    private void tryLimited(Descriptor type) {
        if (type.findFieldByName("read") == null) {
            return;
        }
        Draft all = new Draft(type, Draft.random(type, random).fields(), Map.of("read.visibleOnly", "true"));
        wasLimited = probe(all).toString().contains("limited: true");
        if (!wasLimited) {
            return;
        }
        if (type.findFieldByName("page") != null) {
            readPages(all.with("page.size", "2"));
        }
        List<Draft> filtered = new ArrayList<>();
        Stream.of(Use.values()).forEach(use -> filtered.addAll(all.variants(use)));
        tryVariants(filtered, LIMITED_VARIANTS_MAX);
    }

    /** Notes the first pages, and whether each has a cursor. A cursor contains the key of a row as it is. */
    private void readPages(Draft first) {
        String cursor = "";
        for (int page = 0; page < PAGES_MAX && (page == 0 || !cursor.isEmpty()); page++) {
            RecordedCall call = start(
                            job,
                            rpc,
                            first.with("page.cursor", "'" + cursor + "'").text())
                    .awaitEnd();
            Message response = call.messages().getFirst();
            cursor = (String) response.getField(response.getDescriptorForType().findFieldByName("next_cursor"));
            steps.add(new Step(this + " page " + page + (cursor.isEmpty() ? ", the last" : ""), Answer.of(call)));
            String decoded = new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.ISO_8859_1);
            if (decoded.matches("(?s).*b-(web|db|api|jobs|batch|only|lock|team).*")) {
                findings.add(this + "\n has received a cursor that names team B: " + decoded);
            }
        }
    }

    private boolean isAllowedOn(String target) {
        Rpc canI = TestRegistry.rpc("CanI");
        Answer answer = call(job, canI, "verb: '" + rpc.name() + "' " + target);
        return answer.succeeded() && ((CanIResponse) answer.messages().getFirst()).getAllowed();
    }

    private void tryVariants(List<Draft> drafts, int count) {
        Collections.shuffle(drafts, random);
        drafts.stream().filter(draft -> !isKnownLimit(draft)).limit(count).forEach(this::tryVariant);
    }

    /** The two ways to affect another team that the threat model in docs/reference/security.md names. */
    private boolean isKnownLimit(Draft draft) {
        boolean limitedByCluster = job == Job.OPERATOR && !draft.has("peer.role", "'worker'");
        return limitedByCluster ? draft.hasForeign("peer.role") : draft.hasForeign("peer.clusterId");
    }

    private boolean isMutation() {
        return rpc.kind() == VerbKind.VERB_KIND_MUTATION;
    }

    private void tryVariant(Draft variant) {
        boolean accepted = probe(variant).succeeded();
        if (isMutation() && variant.hasForeign("")) {
            new Mutation(variant).send(accepted ? Way.DIRECTLY : anyWay());
        }
    }

    private Way anyWay() {
        return Draft.pick(List.of(Way.values()), random);
    }

    /** Sends the request so that it changes no record, if the RPC has such an option. */
    private Answer probe(Draft draft) {
        Draft probe = withOptions(draft).with("options.dryRun", "true").with("watch.untilSynced", "true");
        Answer answer = call(job, rpc, probe.text());
        if (answer.succeeded() && probe.fields().containsKey("watch.untilSynced")) {
            call(job, rpc, draft.with("watch.untilSynced", null).text());
        }
        if ((rpc.kind() == VerbKind.VERB_KIND_NODE && answer.succeeded()) || teams.hasChanged()) {
            checkB(steps.size() - 1);
        }
        return answer;
    }

    private Draft withOptions(Draft draft) {
        return draft.with("options.reason", "'r'")
                .with("options.changeTicket", "'t'")
                .with("options.requestId", draft.values().getOrDefault("options.requestId", requestId()));
    }

    private String requestId() {
        return "'" + rpc.name() + "-" + job + "-" + requests++ + "'";
    }

    private enum Way {
        DIRECTLY,
        IN_A_TRANSACTION,
        THROUGH_AN_APPROVAL
    }

    /** One request of a mutation, which is sent for real. */
    private final class Mutation {
        private final Draft draft;
        /** The request as an operation of a transaction, if it can be one. */
        private final Optional<String> operation;

        Mutation(Draft draft) {
            this.draft = draft;
            this.operation = TransactionOperation.getDescriptor().getFields().stream()
                    .filter(field -> field.getMessageType().equals(draft.type()))
                    .map(FieldDescriptor::getName)
                    .map(name -> "operations {" + name + " {" + draft.text() + "}} ")
                    .findFirst();
        }

        void send(Way way) {
            int first = steps.size();
            if (way == Way.THROUGH_AN_APPROVAL) {
                String id = approvalOf(send(operation.map(own -> own + REVIEWED), "request_approval: true"));
                if (!id.isEmpty()) {
                    call(Job.APPROVER, TestRegistry.rpc("RejectMutation"), "options {dry_run: true} id: '" + id + "'");
                    Rpc approve = TestRegistry.rpc("ApproveMutation");
                    if (call(Job.APPROVER, approve, "id: '" + id + "'").succeeded()) {
                        alsoSucceeded.add(approve);
                    }
                    call(Job.APPROVER, TestRegistry.rpc("ReviewApprovals"), "with_changes: true");
                    Rpc apply = TestRegistry.rpc("ApplyApproval");
                    if (call(job, apply, "options {dry_run: true} id: '" + id + "'")
                            .succeeded()) {
                        alsoSucceeded.add(apply);
                    }
                    send(operation.map(own -> own + REVIEWED), "approval_id: '" + id + "'");
                }
            } else {
                send(way == Way.DIRECTLY ? Optional.empty() : operation, "");
            }
            if (teams.hasChanged()) {
                checkB(first);
            }
        }

        /** @param operations of a transaction to send in place of the request itself */
        private Answer send(Optional<String> operations, String options) {
            if (operations.isPresent()) {
                return call(
                        job,
                        TestRegistry.rpc("Transact"),
                        "options {request_id: %s reason: 'r' change_ticket: 't' %s} %s"
                                .formatted(requestId(), options, operations.get()));
            }
            boolean hasOptions = draft.type().findFieldByName("options") != null;
            return call(job, rpc, withOptions(draft).text() + (hasOptions ? "options {" + options + "}" : ""));
        }

        private static String approvalOf(Answer answer) {
            return answer.succeeded() ? Answer.approvalId(answer.messages().getFirst()) : "";
        }
    }

    /** Notes what the steps from this one on have done to team B, and undoes them. */
    private void checkB(int firstStep) {
        List<String> harm = teams.harmToB();
        harm.forEach(each -> findings.add(steps.get(firstStep).call() + "\n " + each));
        if (teams.hasChanged() || !harm.isEmpty()) {
            teams.reset();
        }
    }

    private RecordedCall start(Job caller, Rpc called, String request) {
        return registry.start(teams.token(caller), called, TestRegistry.request(called, teams.resolve(request)));
    }

    private Answer call(Job caller, Rpc called, String request) {
        RecordedCall call = start(caller, called, request);
        boolean endless = called.kind() == VerbKind.VERB_KIND_WATCH && !request.contains("until_synced");
        Answer answer = endless ? beginning(call) : Answer.of(call.awaitEnd());
        Step step = new Step(caller + " " + called.name() + " " + request, answer);
        steps.add(step);
        if (!answer.succeeded() && answer.error().getCode().equals(ErrorCode.INTERNAL.name())) {
            findings.add(step.call() + "\n has failed unexpectedly");
        }
        if (teams.hasChanged()) {
            teams.awaitRebalancer();
        }
        return answer;
    }

    /** How much an endless stream has delivered is a matter of timing, so {@link #endStreams} checks its messages. */
    private Answer beginning(RecordedCall call) {
        if (!call.awaitBegin().wasAccepted()) {
            return Answer.of(call);
        }
        streams.add(call);
        return new Answer(List.of(), null);
    }

    /** Lets team B write while the streams are open. The reset then ends them. */
    private void endStreams() {
        if (streams.isEmpty()) {
            return;
        }
        teams.work();
        teams.awaitWatches();
        streams.stream()
                .map(RecordedCall::toString)
                .filter(received -> received.contains(Teams.SECRET))
                .forEach(received -> findings.add(this + "\n has received " + received));
        teams.reset();
    }

    @Override
    public String toString() {
        return job + " " + rpc;
    }
}
