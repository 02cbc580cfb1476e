package io.meshkit.domain.config;

import static io.meshkit.domain.config.ConfigKind.CONFIG;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AbortConfigReleaseRequest;
import io.meshkit.v1.AdvanceConfigReleaseRequest;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.EndConfigReleaseRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FileMode;
import io.meshkit.v1.PromoteConfigRequest;
import io.meshkit.v1.ReleaseConfigRequest;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles the commands that start, advance, promote and abort the gradual release of a config document. The release and
 * its candidate are part of the document's record, so watches, backups and regions carry them without further code.
 */
public final class ReleaseHandlers {
    private static final int ALL_PERCENT = 100;
    private static final long WAIT_MS_DEFAULT = 5 * 60_000;
    private static final long PROGRESS_DEADLINE_MS_DEFAULT = 10 * 60_000;
    private static final long WAIT_MS_MAX = 7 * 24 * 3_600_000L;

    private ReleaseHandlers() {}

    static List<CommandHandler<?>> all() {
        return List.of(
                handler(
                        ReleaseConfigRequest.getDefaultInstance(),
                        ReleaseConfigRequest::getName,
                        ReleaseHandlers::check,
                        ReleaseHandlers::release),
                handler(
                        PromoteConfigRequest.getDefaultInstance(),
                        PromoteConfigRequest::getName,
                        (request, check) -> check.that(
                                request.getRevision() > 0, () -> Errors.notPositive("revision", request.getRevision())),
                        (context, request, record) -> promote(context, request.getRevision(), record)),
                handler(
                        AbortConfigReleaseRequest.getDefaultInstance(),
                        AbortConfigReleaseRequest::getName,
                        (request, check) -> {},
                        ReleaseHandlers::abortRequested),
                handler(
                        EndConfigReleaseRequest.getDefaultInstance(),
                        EndConfigReleaseRequest::getName,
                        (request, check) -> {},
                        ReleaseHandlers::end),
                handler(
                        AdvanceConfigReleaseRequest.getDefaultInstance(),
                        AdvanceConfigReleaseRequest::getName,
                        (request, check) -> {},
                        ReleaseHandlers::advance));
    }

    /** Creates a handler whose rule gets the record in parsed form. */
    private static <Q extends Message> CommandHandler<Q> handler(
            Q prototype,
            Function<Q, String> name,
            BiConsumer<Q, Check> validator,
            RecordHandler.Rule<Q, ConfigDocument> rule) {
        return RecordHandler.changing(
                CONFIG,
                prototype,
                ConfigMutationResponse.getDefaultInstance(),
                request -> CONFIG.ref(name.apply(request)),
                (request, check) -> validator.accept(request, check.id("name", name.apply(request))),
                (context, request, record) -> rule.decide(context, request, EncodedDocuments.toParsedForm(record)));
    }

    /** Returns the error for any other change of a document that has a running release, or null. */
    public static @Nullable ErrorDetail checkNotReleasing(@Nullable ConfigDocument record) {
        if (record == null || !ConfigReleases.isRunning(EncodedDocuments.releaseOf(record))) {
            return null;
        }
        String name = record.getName();
        return Errors.precondition(
                "version " + ConfigKind.highestVersion(record) + " of config " + name + " is being released",
                "Wait for the release to end, or end it with 'omnirelay mesh config promote " + name
                        + "' or 'omnirelay mesh config abort " + name + "'.");
    }

    private static void check(ReleaseConfigRequest request, Check check) {
        check.that(
                !CONFIG.isSystemRecord(request.getName()),
                "name",
                "config " + request.getName() + " cannot be released gradually, because the registry's nodes read it",
                "Change it with PutConfig.");
        ConfigChecks.checkOneContent(request.hasDocument(), request.hasText(), check);
        ConfigChecks.checkDocument("document", request.getDocument(), check);
        ConfigChecks.checkText(request.getText(), check);
        ConfigReleasePlan plan = request.getPlan();
        List<Integer> percentages = plan.getPercentagesList();
        check.texts("plan.instances", plan.getInstancesList())
                .labels("plan.labels", plan.getLabelsMap())
                .that(
                        !ConfigReleases.steps(plan).isEmpty(),
                        "plan",
                        "the release would reach no instance",
                        "Specify instances, labels or percentages.")
                .that(
                        percentages.equals(percentages.stream()
                                .filter(each -> each > 0 && each <= ALL_PERCENT)
                                .sorted()
                                .distinct()
                                .toList()),
                        "plan.percentages",
                        "the steps are not ascending percentages from 1 to 100",
                        "Use steps such as 5, 25 and 100.");
        if (plan.hasWait()) {
            check.duration("plan.wait", plan.getWait(), 0, WAIT_MS_MAX);
        }
        if (plan.hasProgressDeadline()) {
            check.duration("plan.progressDeadline", plan.getProgressDeadline(), 0, WAIT_MS_MAX);
        }
    }

    private static Decision<ConfigDocument> release(
            CommandContext context, ReleaseConfigRequest request, ConfigDocument record) {
        if (request.hasText() != record.hasText()) {
            return Decision.refuse(
                    Errors.precondition(
                            "a release cannot change config " + record.getName()
                                    + " between a text and a structured document",
                            "Keep its format, or change it for all instances with: omnirelay mesh config put NAME -f FILE --format FORMAT"));
        }
        ConfigDocument.Builder withCandidate = request.hasText()
                ? record.toBuilder().setCandidateText(ConfigKind.withDefaultFormat(request.getText()))
                : record.toBuilder().setCandidateDocument(request.getDocument());
        ConfigReleasePlan plan = withDefaults(context, request.getPlan(), record.getRelease());
        ErrorDetail running = checkNotReleasing(record);
        if (running != null) {
            return withCandidate.build().equals(record) ? replacePlan(context, record, plan) : Decision.refuse(running);
        }
        if (withCandidate.getCandidateText().equals(record.getText())
                && withCandidate.getCandidateDocument().equals(record.getDocument())) {
            return Decision.put(record);
        }
        ErrorDetail purged = PurgedHashes.checkWrite(
                context, ConfigReleases.candidate(withCandidate.build()), record, request.getAllowPurged());
        if (purged != null) {
            return Decision.refuse(purged);
        }
        ConfigDocument current = ConfigReleases.current(record);
        ConfigDocument started = withCandidate
                .setRelease(ConfigRelease.newBuilder()
                        .setState(ConfigReleaseState.CONFIG_RELEASE_STATE_RUNNING)
                        .setPlan(plan)
                        .setPlanIsFromFile(isFromFile(context))
                        .setCurrent(current.getMeta())
                        // The candidate gets the header that a plain write would get.
                        .setCandidate(context.withNewHeader(CONFIG.refOf(record), record, current)
                                .getMeta())
                        .setReason(context.options().getReason())
                        .setPercentage(ConfigReleases.steps(plan).getFirst()))
                .build();
        byte[] row = Bytes.of(started);
        if (row.length > DomainLimits.CONFIG_ENCODED_BYTES_MAX
                || EncodedDocuments.countValues(row) > Budget.VALUES_MAX) {
            return Decision.refuse(Errors.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "config " + record.getName() + " and its candidate are too large for a release",
                    "Store it as a text document, or split it into several documents."));
        }
        return Decision.put(started);
    }

    /** Fills in the times that the plan omits. Those of a running release stay as they are. */
    private static ConfigReleasePlan withDefaults(
            CommandContext context, ConfigReleasePlan requested, ConfigRelease earlier) {
        ConfigReleasePlan.Builder defaults = ConfigReleasePlan.newBuilder().setWait(Times.duration(WAIT_MS_DEFAULT));
        if (context.featureLevel() >= FeatureLevel.RELEASE_INSTANCES) {
            defaults = ConfigReleases.isRunning(earlier)
                    ? earlier.getPlan().toBuilder()
                    : defaults.setProgressDeadline(Times.duration(PROGRESS_DEADLINE_MS_DEFAULT));
        }
        return ConfigReleases.withTimesOf(defaults.build(), requested);
    }

    private static Decision<ConfigDocument> replacePlan(
            CommandContext context, ConfigDocument record, ConfigReleasePlan plan) {
        ConfigRelease release = record.getRelease();
        if (plan.equals(ConfigReleases.planOf(release))) {
            return Decision.put(record);
        }
        return ConfigReleases.steps(plan).stream()
                .filter(step -> step >= release.getPercentage())
                .findFirst()
                .map(step -> put(
                        record,
                        withPlan(release, plan, ConfigReleases.addedToPlan(release))
                                .setPlanIsFromFile(isFromFile(context))
                                .setPercentage(step)
                                .clearReached()))
                .orElseGet(() -> Decision.refuse(Errors.precondition(
                        "the release has reached " + release.getPercentage() + " % of the instances, and cannot shrink",
                        "Specify a higher percentage, or run: omnirelay mesh config abort " + record.getName())));
    }

    private static boolean isFromFile(CommandContext context) {
        return context.featureLevel() >= FeatureLevel.RELEASE_INSTANCES
                && context.options().getFileMode() != FileMode.FILE_MODE_UNSPECIFIED;
    }

    private static ConfigRelease.Builder withPlan(ConfigRelease release, ConfigReleasePlan plan, List<String> added) {
        return release.toBuilder()
                .setPlan(plan.toBuilder().addAllInstances(added))
                .setAddedToPlan(added.size());
    }

    private static Decision<ConfigDocument> advance(
            CommandContext context, AdvanceConfigReleaseRequest request, ConfigDocument record) {
        return ConfigReleases.isRunning(record.getRelease())
                ? put(
                        record,
                        withPlan(
                                        record.getRelease(),
                                        ConfigReleases.planOf(record.getRelease()),
                                        request.getAddedToPlanList())
                                .setPercentage(request.getPercentage())
                                .setThreshold(request.getThreshold())
                                .setReached(request.getReached())
                                .clearInstances()
                                .addAllInstances(request.getInstancesList()))
                : notRunning(record);
    }

    private static Decision<ConfigDocument> end(
            CommandContext context, EndConfigReleaseRequest request, ConfigDocument stored) {
        ConfigDocument.Builder record = stored.toBuilder();
        if (request.getInstancesCount() > 0 && ConfigReleases.isRunning(stored.getRelease())) {
            record.getReleaseBuilder().clearInstances().addAllInstances(request.getInstancesList());
        }
        return request.getPromotes()
                ? promote(context, stored.getRelease().getCandidate().getModRevision(), record.build())
                : abort(context, record.build());
    }

    private static ConfigRelease.Builder ended(
            CommandContext context, ConfigRelease release, ConfigReleaseState state) {
        ConfigRelease.Builder ended = withPlan(release, ConfigReleases.planOf(release), List.of())
                .setState(state)
                .setOutcome(context.options().getReason());
        context.displayName().ifPresent(ended::setEndedByName);
        return context.featureLevel() < FeatureLevel.RELEASE_INSTANCES
                ? ended
                : ended.setEndedBy(context.principal())
                        .setEndedAt(context.time())
                        .clearInstances()
                        .addAllInstances(release.getInstancesList().stream()
                                .filter(instance -> !instance.getName().isEmpty())
                                .toList());
    }

    private static Decision<ConfigDocument> promote(CommandContext context, long revision, ConfigDocument record) {
        ConfigRelease release = record.getRelease();
        boolean isRequestedCandidate = release.getCandidate().getModRevision() == revision;
        if (isRequestedCandidate && release.getState() == ConfigReleaseState.CONFIG_RELEASE_STATE_PROMOTED) {
            return Decision.put(record);
        }
        if (!ConfigReleases.isRunning(release)) {
            return notRunning(record);
        }
        if (!isRequestedCandidate) {
            return otherCandidate(record, revision);
        }
        return put(
                ConfigReleases.candidate(record),
                ended(context, release, ConfigReleaseState.CONFIG_RELEASE_STATE_PROMOTED)
                        .setCurrent(release.getCandidate()));
    }

    private static Decision<ConfigDocument> abortRequested(
            CommandContext context, AbortConfigReleaseRequest request, ConfigDocument record) {
        long revision = request.getRevision();
        return revision == 0
                        || !record.hasRelease()
                        || revision == record.getRelease().getCandidate().getModRevision()
                ? abort(context, record)
                : otherCandidate(record, revision);
    }

    private static Decision<ConfigDocument> abort(CommandContext context, ConfigDocument record) {
        return switch (record.getRelease().getState()) {
            case CONFIG_RELEASE_STATE_RUNNING ->
                put(
                        ConfigReleases.current(record),
                        ended(context, record.getRelease(), ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED));
            case CONFIG_RELEASE_STATE_ABORTED -> Decision.put(record);
            case CONFIG_RELEASE_STATE_PROMOTED ->
                Decision.refuse(Errors.precondition(
                        "version " + record.getMeta().getVersion() + " of config " + record.getName()
                                + " has already been promoted",
                        "To undo that, run: omnirelay mesh config rollback " + record.getName()));
            case CONFIG_RELEASE_STATE_UNSPECIFIED, UNRECOGNIZED -> notRunning(record);
        };
    }

    private static Decision<ConfigDocument> put(ConfigDocument content, ConfigRelease.Builder release) {
        return Decision.put(content.toBuilder().setRelease(release).build());
    }

    private static Decision<ConfigDocument> otherCandidate(ConfigDocument record, long revision) {
        return Decision.refuse(Errors.precondition(
                "the candidate of config " + record.getName() + " has the revision "
                        + record.getRelease().getCandidate().getModRevision() + ", not " + revision,
                "Review it with: omnirelay mesh config diff " + record.getName()));
    }

    private static Decision<ConfigDocument> notRunning(ConfigDocument record) {
        return Decision.refuse(Errors.precondition(
                "config " + record.getName() + " has no running release",
                "To see how the last one ended, run: omnirelay mesh config status " + record.getName()));
    }
}
