package io.meshkit.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.ApplicationCode.Registered;
import io.meshkit.client.internal.watches.RecordType;
import io.meshkit.client.internal.watches.Watches;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchPeersRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts an {@link Informer}, a local cache of registry records that a watch keeps up to date. Obtain it
 * from {@link MeshKitClient#informer(WatchPeersRequest)} or a factory method such as {@link Informer#workers}. Not
 * thread-safe.
 */
public final class InformerBuilder<T extends Message> {
    /** The default of {@link #recordsMax}, which is the registry's default limit on peers. */
    public static final int RECORDS_MAX_DEFAULT = 100_000;

    /** Starts the watch that feeds the cache. */
    @FunctionalInterface
    interface WatchStarter {
        Watch watch(WatchListener listener);
    }

    private final MeshKitClient client;
    private final RecordType<T> type;
    private final Message request;
    private final Map<String, Registered<Function<? super T, ? extends Collection<String>>>> indexes =
            new LinkedHashMap<>();
    private final List<Registered<InformerHandler<? super T>>> handlers = new ArrayList<>();
    private int recordsMax = RECORDS_MAX_DEFAULT;
    private Duration staleAfter = WatchSettings.DEFAULT.silence();
    private WatchSettings settings;
    private @Nullable Supervision owner;
    private boolean exemptFromLimit;
    private Consumer<RegistryException> onRefused = refusal -> {};

    InformerBuilder(MeshKitClient client, RecordType<T> type, Message request) {
        this.client = client;
        this.type = type;
        FieldDescriptor watch = request.getDescriptorForType().findFieldByName("watch");
        if (!request.getField(watch).equals(WatchOptions.getDefaultInstance())) {
            throw new IllegalArgumentException(
                    "the request must not set the field watch, because the informer sets its own watch options");
        }
        // Events need not carry a record's previous version, because the cache already has it.
        this.request = request.toBuilder()
                .setField(watch, WatchOptions.newBuilder().setOmitPrevious(true).build())
                .build();
        this.settings = WatchSettings.DEFAULT.withNode(client.settings().node());
    }

    /**
     * Adds an index.
     *
     * @param keys returns a record's keys, such as its region; if it throws, the record has no key in this index
     */
    public InformerBuilder<T> index(String name, Function<? super T, ? extends Collection<String>> keys) {
        if (indexes.putIfAbsent(name, Registered.here(keys)) != null) {
            throw new IllegalArgumentException("duplicate index name: " + name);
        }
        return this;
    }

    /** Adds a handler, which receives the initial records and all later changes. */
    public InformerBuilder<T> handler(InformerHandler<? super T> handler) {
        handlers.add(Registered.here(handler));
        return this;
    }

    /**
     * Sets the maximum number of records, by default {@value #RECORDS_MAX_DEFAULT}. A resync (a reload of all records)
     * holds the old and the new state together, so allow memory for twice as many.
     */
    public InformerBuilder<T> recordsMax(int recordsMax) {
        if (recordsMax < 1) {
            throw new IllegalArgumentException("recordsMax must be at least 1: " + recordsMax);
        }
        this.recordsMax = recordsMax;
        return this;
    }

    /**
     * Sets how long the registry may be silent before the cache counts as stale. Default 30 s; the registry sends a
     * message every 10 s.
     */
    public InformerBuilder<T> staleAfter(Duration staleAfter) {
        this.staleAfter = staleAfter;
        return this;
    }

    /** Sets the settings of the underlying watch; resyncs are always on. */
    public InformerBuilder<T> settings(WatchSettings settings) {
        this.settings = settings.withResync(true);
        return this;
    }

    /**
     * Makes the informer report to another task, instead of being listed as a task of its own. It closes the argument.
     */
    InformerBuilder<T> supervisedBy(Supervision supervision) {
        this.owner = supervision;
        return this;
    }

    /** Lets the informer's watch exceed the client's limit. */
    InformerBuilder<T> exemptFromLimit() {
        this.exemptFromLimit = true;
        return this;
    }

    /** Sets a quick action for each time that a node refuses the watch. */
    InformerBuilder<T> onRefused(Consumer<RegistryException> action) {
        this.onRefused = action;
        return this;
    }

    Supervision supervise() {
        return owner == null ? client.supervisor().start(TaskStatus.Kind.INFORMER, Watches.describe(request)) : owner;
    }

    boolean isExemptFromLimit() {
        return exemptFromLimit;
    }

    Consumer<RegistryException> refusalAction() {
        return onRefused;
    }

    RecordType<T> type() {
        return type;
    }

    int recordsMax() {
        return recordsMax;
    }

    Map<String, Registered<Function<? super T, ? extends Collection<String>>>> indexes() {
        return new LinkedHashMap<>(indexes);
    }

    List<Registered<InformerHandler<? super T>>> handlers() {
        return List.copyOf(handlers);
    }

    Duration staleAfter() {
        return staleAfter;
    }

    /**
     * Starts the informer, which is empty until it has synced.
     *
     * @throws RegistryException LIMIT_EXCEEDED if the client has too many watches
     */
    public Informer<T> start() {
        return new Informer<>(this, listener -> client.watch(request, settings, listener), System::nanoTime);
    }
}
