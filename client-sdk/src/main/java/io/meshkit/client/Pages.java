package io.meshkit.client;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.internal.ListResponses;
import io.meshkit.v1.PageRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the pages of a list RPC, and fetches each one on demand. All pages of an iteration reflect the revision
 * of the first, so an iteration that takes too long fails with COMPACTED once that revision is no longer retained.
 * Immutable, and each iteration starts again; an iterator is not thread-safe.
 */
public final class Pages<Q extends Message, R extends Message> implements Iterable<R> {
    private final MeshKitClient client;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final CallSettings settings;

    Pages(MeshKitClient client, MethodDescriptor<Q, R> method, Q request, CallSettings settings) {
        this.client = client;
        this.method = method;
        this.request = request;
        this.settings = settings;
    }

    @Override
    public Iterator<R> iterator() {
        return new PageIterator();
    }

    public Stream<R> stream() {
        return StreamSupport.stream(spliterator(), false);
    }

    /**
     * Returns the records of all pages, in order.
     *
     * @param type the element type of the response's repeated message field
     */
    public <E extends Message> Stream<E> records(Class<E> type) {
        return stream().flatMap(page -> ListResponses.records(page).stream()).map(type::cast);
    }

    /**
     * Fetches the records of all pages; use {@link #records} to process them as they arrive. Cancelling the future
     * cancels the call in flight.
     */
    public <E extends Message> CompletableFuture<List<E>> recordsAsync(Class<E> type) {
        RecordCollector<E> collector = new RecordCollector<>(type);
        collector.fetch(request);
        return client.onCallbackExecutor(collector);
    }

    private static FieldDescriptor requireField(Descriptor message, String name) {
        FieldDescriptor field = message.findFieldByName(name);
        if (field == null) {
            throw new IllegalArgumentException(
                    message.getFullName() + " has no field " + name + ", so it does not belong to a list RPC");
        }
        return field;
    }

    private @Nullable Q nextRequest(R page) {
        String cursor = (String) page.getField(requireField(page.getDescriptorForType(), "next_cursor"));
        return cursor.isEmpty() ? null : withCursor(cursor);
    }

    @SuppressWarnings("unchecked") // A builder of a message builds that message's type.
    private Q withCursor(String cursor) {
        FieldDescriptor page = requireField(request.getDescriptorForType(), "page");
        // Copies the page options, such as the page size, and sets the cursor.
        PageRequest pageRequest = ((PageRequest) request.getField(page))
                .toBuilder().setCursor(cursor).build();
        return (Q) request.toBuilder().setField(page, pageRequest).build();
    }

    /** Collects the records of all pages. It fetches one page at a time, so its fields need no lock. */
    private final class RecordCollector<E extends Message> extends CompletableFuture<List<E>> {
        private final Class<E> type;
        private final List<E> records = new ArrayList<>();
        /** The call in flight, so that it can be cancelled. */
        private volatile @Nullable CompletableFuture<R> pending;

        RecordCollector(Class<E> type) {
            this.type = type;
        }

        private void fetch(Q next) {
            CompletableFuture<R> page = client.callAsync(method, next, settings);
            pending = page;
            if (isCancelled()) {
                page.cancel(true);
            }
            var unused = page.whenComplete(this::onPage);
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            boolean cancelled = super.cancel(mayInterruptIfRunning);
            CompletableFuture<R> page = pending;
            if (page != null) {
                page.cancel(mayInterruptIfRunning);
            }
            return cancelled;
        }

        private void onPage(@Nullable R page, @Nullable Throwable failure) {
            if (page == null) {
                completeExceptionally(
                        failure == null
                                ? new IllegalStateException("the list call completed without a response")
                                : failure);
                return;
            }
            try {
                ListResponses.records(page).forEach(record -> records.add(type.cast(record)));
                Q next = nextRequest(page);
                if (next == null) {
                    complete(Collections.unmodifiableList(records));
                } else {
                    fetch(next);
                }
            } catch (RuntimeException e) {
                completeExceptionally(e);
            }
        }
    }

    private final class PageIterator implements Iterator<R> {
        private @Nullable Q next = request;

        @Override
        public boolean hasNext() {
            return next != null;
        }

        @Override
        public R next() {
            if (next == null) {
                throw new NoSuchElementException();
            }
            R page = client.call(method, next, settings);
            next = nextRequest(page);
            return page;
        }
    }
}
