package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes down what a watch delivers. */
final class WatchLog implements WatchListener {
    private final List<WatchResponse> messages = new ArrayList<>();
    private final List<String> reported = new ArrayList<>();
    private int closings;
    private @Nullable RegistryException failure;

    @Override
    public synchronized void onMessage(WatchResponse message) {
        messages.add(message);
        reported.add(message.getEventCase() + "@" + message.getRevision());
        notifyAll();
    }

    @Override
    public synchronized void onResync(ResyncReason reason, String detail) {
        reported.add("resync " + reason);
        notifyAll();
    }

    @Override
    public synchronized void onClosed(@Nullable RegistryException why) {
        closings++;
        failure = why;
        notifyAll();
    }

    /** In order; bookmarks, too. */
    synchronized List<String> reported() {
        return List.copyOf(reported);
    }

    synchronized List<Long> changes() {
        return messages.stream()
                .filter(WatchResponse::hasChange)
                .map(WatchResponse::getRevision)
                .toList();
    }

    /** @param condition on this log alone: it is tested again only when the log changes */
    synchronized WatchLog await(Predicate<WatchLog> condition) throws InterruptedException {
        while (!condition.test(this)) {
            wait();
        }
        return this;
    }

    WatchLog await(String last) throws InterruptedException {
        return await(log -> log.reported.contains(last));
    }

    synchronized int closings() {
        return closings;
    }

    /** Waits for the end. */
    @Nullable
    RegistryException awaitFailure() throws InterruptedException {
        await(log -> log.closings > 0);
        return failure;
    }
}
