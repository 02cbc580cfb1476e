package io.meshkit.server.reload;

import io.meshkit.server.config.ServerConfig;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration in use. Each part of the node whose settings can change while it runs registers here what it takes
 * of the configuration; a change reaches all of them or none. Thread: any number; one change at a time.
 */
public final class LiveConfig implements Supplier<ServerConfig> {
    private static final Logger LOG = LoggerFactory.getLogger(LiveConfig.class);

    private final List<Part<?>> parts = new CopyOnWriteArrayList<>();
    private volatile ServerConfig current;

    public LiveConfig(ServerConfig start) {
        this.current = start;
    }

    /** A part refuses the change; nothing has changed. */
    public static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        RefusedException(String part, RuntimeException cause) {
            super(part + ": " + cause.getMessage(), cause);
        }
    }

    /**
     * A part of the node.
     *
     * @param of    what it takes of a configuration
     * @param use   puts it to use; if it throws, the part must go on as before
     * @param inUse what the part uses now
     */
    record Part<T>(String name, Function<ServerConfig, T> of, Consumer<T> use, Supplier<T> inUse) {
        boolean isCurrent(ServerConfig config) {
            return of.apply(config).equals(inUse.get());
        }

        void apply(ServerConfig config) {
            use.accept(of.apply(config));
        }
    }

    /** The value for a part that reads it at each use. */
    private static final class Value<T> implements Supplier<T> {
        private volatile T value;

        Value(T value) {
            this.value = value;
        }

        void set(T next) {
            value = next;
        }

        @Override
        public T get() {
            return value;
        }
    }

    @Override
    public ServerConfig get() {
        return current;
    }

    /** For a part that reads its settings at each use, and must not keep them. */
    public synchronized <T> Supplier<T> value(String name, Function<ServerConfig, T> of) {
        Value<T> value = new Value<>(of.apply(current));
        part(name, of, value::set, value);
        return value;
    }

    /** For a part that has to do something when its settings change. It has those of {@link #get()} now. */
    public <T> void part(String name, Function<ServerConfig, T> of, Consumer<T> use, Supplier<T> inUse) {
        parts.add(new Part<>(name, of, use, inUse));
    }

    /** For a part that keeps what it was last given, and is given it now. */
    public synchronized <T> void applied(String name, Function<ServerConfig, T> of, Consumer<T> use) {
        Value<T> last = new Value<>(of.apply(current));
        use.accept(last.get());
        part(
                name,
                of,
                next -> {
                    use.accept(next);
                    last.set(next);
                },
                last);
    }

    /** The node has closed; its parts are no longer notified. */
    public void forgetParts() {
        parts.clear();
    }

    /** What each part uses now, by its name. */
    public Map<String, Object> inUse() {
        Map<String, Object> byName = new TreeMap<>();
        parts.forEach(part -> byName.put(part.name(), part.inUse().get()));
        return byName;
    }

    /**
     * Puts the configuration to use, as a whole. Parts whose settings are the same are left alone.
     *
     * @throws RefusedException if a part refuses; those before it have their former settings again
     */
    public synchronized void change(ServerConfig next) throws RefusedException {
        Deque<Part<?>> changed = new ArrayDeque<>();
        for (Part<?> part : parts) {
            if (part.isCurrent(next)) {
                continue;
            }
            try {
                part.apply(next);
                changed.push(part);
            } catch (RuntimeException e) {
                changed.forEach(this::restore);
                throw new RefusedException(part.name(), e);
            }
        }
        current = next;
    }

    private void restore(Part<?> part) {
        try {
            part.apply(current);
        } catch (RuntimeException e) {
            LOG.error("failed to restore the previous settings of {}: restart this node", part.name(), e);
        }
    }
}
