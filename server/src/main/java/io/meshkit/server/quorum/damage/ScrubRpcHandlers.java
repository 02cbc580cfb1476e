package io.meshkit.server.quorum.damage;

import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.v1.GetScrubRequest;
import io.meshkit.v1.GetScrubResponse;
import io.meshkit.v1.StartScrubRequest;
import io.meshkit.v1.StartScrubResponse;
import org.jspecify.annotations.Nullable;

/**
 * Handles the RPCs that start a scrub and report its progress. A scrub verifies the checksums of this node's files.
 * Thread-safe.
 */
public final class ScrubRpcHandlers {
    private final @Nullable Scrubber scrubber;

    /** @param scrubber null if the node keeps its data in memory */
    public ScrubRpcHandlers(@Nullable Scrubber scrubber) {
        this.scrubber = scrubber;
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(StartScrubRequest.class, (request, _, deadline) -> start(request, deadline));
        rpcs.on(GetScrubRequest.class, (request, _, deadline) -> get(request, deadline));
    }

    private StartScrubResponse start(StartScrubRequest request, Deadline deadline) {
        Deadline waitDeadline = waitDeadline(request.getWaitMs(), deadline);
        // request() schedules a scrub and returns its id. await() returns its progress when it ends or the wait runs
        // out.
        return StartScrubResponse.newBuilder()
                .setScrub(requireScrubber().await(requireScrubber().request(), waitDeadline))
                .build();
    }

    private GetScrubResponse get(GetScrubRequest request, Deadline deadline) {
        return GetScrubResponse.newBuilder()
                .setScrub(requireScrubber().await(request.getId(), waitDeadline(request.getWaitMs(), deadline)))
                .build();
    }

    private static Deadline waitDeadline(long waitMs, Deadline callDeadline) {
        if (waitMs < 0) {
            throw RegistryException.invalid(
                    "waitMs is negative: " + waitMs, "Use a positive value, or 0 for an immediate response.");
        }
        // Wait at most half of the call's remaining time, so that the response arrives before its deadline.
        return Deadline.inMs(Math.min(waitMs, callDeadline.remainingMs() / 2));
    }

    private Scrubber requireScrubber() {
        if (scrubber == null) {
            throw RegistryException.precondition(
                    "this node keeps its data in memory, so it has no files to scrub",
                    "Run the scrub on a node that stores its data on disk.");
        }
        return scrubber;
    }
}
