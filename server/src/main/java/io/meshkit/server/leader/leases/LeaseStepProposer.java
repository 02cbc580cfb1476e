package io.meshkit.server.leader.leases;

import io.meshkit.api.RequestIds;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.SettleLeasesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Proposes lease steps (expiring, renewing or checkpointing a lease) to the Raft log as SettleLeases commands, and
 * marks each lease as busy until its command completes. It is used by the {@code Lessor}, which manages leases on the
 * leader. Callers must hold the lessor's lock.
 */
final class LeaseStepProposer {
    private static final long PROPOSE_TIMEOUT_MS = 10_000;

    private final LeaseLog log;

    LeaseStepProposer(LeaseLog log) {
        this.log = log;
    }

    /**
     * Proposes one step for each of the leases, in commands of bounded size. None of the leases may have a step in
     * progress.
     *
     * @param onCompletion called on any thread before the futures complete, with a command's leases and its result
     * @return one future per command, which never fails. It yields true if the command is known to have been applied,
     *     and false if it failed or was rejected.
     */
    List<CompletableFuture<Boolean>> propose(
            long term,
            String reason,
            List<HeldLease> leases,
            List<LeaseStep> steps,
            BiConsumer<List<HeldLease>, Boolean> onCompletion) {
        List<CompletableFuture<Boolean>> futures = new ArrayList<>();
        for (int from = 0; from < steps.size(); from += DomainLimits.LEASE_STEPS_MAX) {
            int to = Math.min(steps.size(), from + DomainLimits.LEASE_STEPS_MAX);
            List<HeldLease> batchLeases = List.copyOf(leases.subList(from, to));
            CompletableFuture<Boolean> completion = new CompletableFuture<>();
            batchLeases.forEach(lease -> lease.pendingCommand = completion);
            futures.add(completion);
            var unused = log.propose(request(term, reason, steps.subList(from, to)), PROPOSE_TIMEOUT_MS)
                    .whenComplete((outcome, failure) -> {
                        boolean outcomeKnown = failure == null && !outcome.hasRejection();
                        onCompletion.accept(batchLeases, outcomeKnown);
                        completion.complete(outcomeKnown);
                    });
        }
        return futures;
    }

    private SettleLeasesRequest request(long term, String reason, List<LeaseStep> steps) {
        return SettleLeasesRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder()
                        .setRequestId(RequestIds.next("lessor"))
                        .setReason(reason))
                .setTerm(term)
                .addAllSteps(steps)
                .build();
    }
}
