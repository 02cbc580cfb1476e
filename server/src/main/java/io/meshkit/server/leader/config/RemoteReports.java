package io.meshkit.server.leader.config;

import io.meshkit.server.leader.releases.Observations;
import io.meshkit.v1.ListReleaseReportsRequest;
import io.meshkit.v1.ListReleaseReportsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Keeps the latest reports that the other regions have sent about one release. Not thread-safe. */
public final class RemoteReports {
    /** An answer from before this time says too little about the present. */
    private static final long AGE_MS_MAX = 10_000;

    private static final long PAUSE_MS = 500;

    /** Asks a region for its reports, without blocking. */
    public interface Source {
        CompletableFuture<ListReleaseReportsResponse> read(String region, ListReleaseReportsRequest request);
    }

    private record Call(long startMs, CompletableFuture<ListReleaseReportsResponse> response) {}

    private final Source source;
    private final Map<String, Call> latest = new HashMap<>();
    private final Map<String, Call> answered = new HashMap<>();

    RemoteReports(Source source) {
        this.source = source;
    }

    /** Returns what the region has said last, and asks it again. */
    Observations of(String region, ListReleaseReportsRequest request, long nowMs) {
        Call call = latest.get(region);
        if (call != null && call.response().state() == Future.State.SUCCESS) {
            answered.put(region, call);
        }
        if (call == null || (call.response().isDone() && nowMs - call.startMs() >= PAUSE_MS)) {
            latest.put(region, new Call(nowMs, source.read(region, request)));
        }
        Call answer = answered.get(region);
        if (answer == null || nowMs - answer.startMs() > AGE_MS_MAX) {
            return new Observations(List.of(), "region " + region + " has not sent the reports of its instances");
        }
        ListReleaseReportsResponse response = answer.response().resultNow();
        return new Observations(
                Observations.reportsOf(response, region, answer.startMs()),
                response.getComplete() ? "" : "not all instances in region " + region + " may have reported yet");
    }
}
