package io.meshkit.domain.rebalance.policy;

import static io.meshkit.domain.rebalance.policy.RebalancePolicyKind.REBALANCE_POLICY;

import com.google.protobuf.Duration;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.placement.PlacementStrategies;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.v1.DeleteRebalancePolicyRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalancePolicyMutationResponse;
import java.util.List;
import java.util.TreeSet;

/**
 * Validates, stores and deletes rebalance policies. A namespace's policy determines which nodes may own its shards,
 * whether they are rebalanced automatically, and how fast and when they may move. The owners are either workers
 * (processes that register to claim shards) or peers (service instances) selected by role or label.
 */
public final class RebalancePolicyHandlers {
    private static final long DAY_MS = 86_400_000;
    private static final String FIELD_PREFIX = "rebalancePolicy.";

    private RebalancePolicyHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        REBALANCE_POLICY,
                        PutRebalancePolicyRequest.getDefaultInstance(),
                        RebalancePolicyMutationResponse.getDefaultInstance(),
                        request -> REBALANCE_POLICY.refOf(request.getRebalancePolicy()),
                        (request, check) -> check(request.getRebalancePolicy(), check),
                        (context, request, current) -> Decision.put(
                                RebalancePolicyKind.withDefaults(context, request.getRebalancePolicy(), current))),
                RecordHandler.changing(
                        REBALANCE_POLICY,
                        DeleteRebalancePolicyRequest.getDefaultInstance(),
                        RebalancePolicyMutationResponse.getDefaultInstance(),
                        request -> REBALANCE_POLICY.ref(request.getNamespace()),
                        (request, check) -> check.id("namespace", request.getNamespace()),
                        (context, request, current) -> Decision.remove()));
    }

    private static void check(RebalancePolicy policy, Check check) {
        check.id(FIELD_PREFIX + "namespace", policy.getNamespace())
                .meta(FIELD_PREFIX + "meta", policy.getMeta())
                .knownOrUnset(FIELD_PREFIX + "mode", policy.getMode())
                .knownOrUnset(FIELD_PREFIX + "owners", policy.getOwners())
                .knownOrUnset(FIELD_PREFIX + "clusters", policy.getClusters())
                .text(FIELD_PREFIX + "description", policy.getDescription())
                .that(
                        policy.getStrategyId().isEmpty()
                                || PlacementStrategies.find(policy.getStrategyId())
                                        .isPresent(),
                        () -> Errors.unknownValue(
                                FIELD_PREFIX + "strategyId",
                                "strategy",
                                policy.getStrategyId(),
                                PlacementStrategies.ids()))
                .ids(FIELD_PREFIX + "excludedNodes", policy.getExcludedNodesList())
                .ids(FIELD_PREFIX + "preferredNodes", policy.getPreferredNodesList())
                .that(
                        policy.getPeerSelector().isBlank() || policy.getOwners() == OwnerSource.OWNER_SOURCE_PEERS,
                        () -> peerFilterWithWorkers(FIELD_PREFIX + "peerSelector"))
                .texts(FIELD_PREFIX + "peerRoles", policy.getPeerRolesList())
                .that(
                        policy.getPeerRolesCount() == 0 || policy.getOwners() == OwnerSource.OWNER_SOURCE_PEERS,
                        () -> peerFilterWithWorkers(FIELD_PREFIX + "peerRoles"));
        LabelSelector.parse(FIELD_PREFIX + "peerSelector", policy.getPeerSelector(), check);
        TreeSet<String> preferredAndExcluded = new TreeSet<>(policy.getPreferredNodesList());
        preferredAndExcluded.retainAll(policy.getExcludedNodesList());
        check.that(
                preferredAndExcluded.isEmpty(),
                () -> Errors.invalid(
                        "rebalancePolicy.preferredNodes",
                        "these peers are both preferred and excluded: " + String.join(", ", preferredAndExcluded),
                        "Put each peer in only one of the two lists."));
        policy.getScorerWeightsMap()
                .forEach((scorer, weight) -> check.that(
                                ScorerIds.ALL.contains(scorer),
                                () -> Errors.unknownValue(
                                        FIELD_PREFIX + "scorerWeights", "scorer", scorer, ScorerIds.ALL))
                        .number(FIELD_PREFIX + "scorerWeights." + scorer, weight, 0, 100));
        checkLimits(policy, check);
        check.each(
                FIELD_PREFIX + "windows",
                policy.getWindowsCount(),
                i -> MaintenanceWindows.check(policy.getWindows(i), FIELD_PREFIX + "windows[" + i + "]", check));
    }

    private static void checkLimits(RebalancePolicy policy, Check check) {
        checkRange("tolerancePercent", policy.getTolerancePercent(), 1000, check);
        checkRange("planPercentMax", policy.getPlanPercentMax(), 100, check);
        checkRange("inFlightMax", policy.getInFlightMax(), DomainLimits.PLAN_MOVES_MAX, check);
        checkRange("inFlightPerNodeMax", policy.getInFlightPerNodeMax(), DomainLimits.PLAN_MOVES_MAX, check);
        checkRange("movesPerHourMax", policy.getMovesPerHourMax(), 1_000_000, check);
        checkDuration("settleTime", policy.hasSettleTime(), policy.getSettleTime(), 0, check);
        checkDuration("cooldown", policy.hasCooldown(), policy.getCooldown(), 0, check);
        checkDuration("moveTimeout", policy.hasMoveTimeout(), policy.getMoveTimeout(), 1_000, check);
        check.that(
                policy.getInFlightMax() == 0 || policy.getInFlightPerNodeMax() <= policy.getInFlightMax(),
                () -> Errors.invalid(
                        "rebalancePolicy.inFlightPerNodeMax",
                        "the limit of " + policy.getInFlightPerNodeMax()
                                + " concurrent moves per peer exceeds the total limit of " + policy.getInFlightMax(),
                        "Lower inFlightPerNodeMax, or raise inFlightMax."));
    }

    private static void checkRange(String field, int value, int max, Check check) {
        check.that(value >= 0 && value <= max, () -> Errors.outOfRangeOrUnset(FIELD_PREFIX + field, value, max));
    }

    private static void checkDuration(String field, boolean isSet, Duration value, long minMs, Check check) {
        if (isSet) {
            check.duration(FIELD_PREFIX + field, value, minMs, DAY_MS);
        }
    }

    private static ErrorDetail peerFilterWithWorkers(String field) {
        return Errors.invalid(
                field,
                field + " is set, but the policy assigns shards to workers, not to peers",
                "Set owners to PEERS (--owners peers in the CLI), or omit this field.");
    }
}
