package io.meshkit.client.internal.watches;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchListener;
import io.meshkit.v1.WatchResponse;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a registry watch to a {@link Flow.Publisher}. Each subscriber gets its own watch, which pauses while the
 * subscriber has no demand.
 */
public record WatchPublisher(WatchStarter starter) implements Flow.Publisher<WatchResponse> {
    /** Starts a watch. */
    @FunctionalInterface
    public interface WatchStarter {
        Watch watch(WatchListener listener);
    }

    @Override
    public void subscribe(Flow.Subscriber<? super WatchResponse> subscriber) {
        WatchSubscription subscription = new WatchSubscription(subscriber);
        subscriber.onSubscribe(subscription);
        subscription.begin(starter);
    }

    /** Connects one watch to one subscriber, and tracks its demand. Thread-safe. */
    private static final class WatchSubscription implements Flow.Subscription, ManagedListener {
        private final Flow.Subscriber<? super WatchResponse> subscriber;
        private final AtomicLong demand = new AtomicLong();
        private volatile boolean finished;
        private volatile @Nullable Watch watch;

        WatchSubscription(Flow.Subscriber<? super WatchResponse> subscriber) {
            this.subscriber = subscriber;
        }

        private void begin(WatchStarter starter) {
            Watch newWatch;
            try {
                newWatch = starter.watch(this);
            } catch (RegistryException e) {
                onClosed(e);
                return;
            }
            watch = newWatch;
            if (finished) {
                newWatch.close();
            } else {
                Watches.resume(newWatch);
            }
        }

        @Override
        public void request(long count) {
            if (count <= 0) {
                end();
                subscriber.onError(new IllegalArgumentException(
                        "a subscriber must request at least 1 message, but requested " + count));
                return;
            }
            // A sum that overflows means unbounded demand.
            demand.updateAndGet(before -> before + count < 0 ? Long.MAX_VALUE : before + count);
            Watch activeWatch = watch;
            if (activeWatch != null) {
                Watches.resume(activeWatch);
            }
        }

        @Override
        public void cancel() {
            end();
        }

        private void end() {
            finished = true;
            Watch activeWatch = watch;
            if (activeWatch != null) {
                activeWatch.close();
            }
        }

        @Override
        public boolean wantsMessage() {
            return demand.get() > 0;
        }

        @Override
        public void onMessage(WatchResponse message) {
            demand.decrementAndGet();
            if (!finished) {
                subscriber.onNext(message);
            }
        }

        @Override
        public void onClosed(@Nullable RegistryException failure) {
            if (finished) {
                return;
            }
            finished = true;
            if (failure == null) {
                subscriber.onComplete();
            } else {
                subscriber.onError(failure);
            }
        }
    }
}
