package io.meshkit.server.node.reload;

import io.meshkit.server.runtime.config.ServerConfig;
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
 * Holds the node's current configuration, and distributes reloaded settings to its components. Each component whose
 * settings can change at run time registers as a {@link Component}. A change is applied to all components, or rolled back if
 * one rejects it. Thread-safe; changes are serialized.
 */
public final class ReloadableConfig implements Supplier<ServerConfig> {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadableConfig.class);

    private final List<Component<?>> components = new CopyOnWriteArrayList<>();
    private volatile ServerConfig current;

    public ReloadableConfig(ServerConfig initialConfig) {
        this.current = initialConfig;
    }

    /** Thrown when a component rejects a change, which is then rolled back. */
    public static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        RefusedException(String component, RuntimeException cause) {
            super(component + ": " + cause.getMessage(), cause);
        }
    }

    /**
     * A component with reloadable settings.
     *
     * @param extractor extracts its settings from a configuration
     * @param applier applies new settings; if it throws, the component must keep the old ones
     * @param currentSettings returns the settings that the component currently uses
     */
    record Component<T>(
            String name, Function<ServerConfig, T> extractor, Consumer<T> applier, Supplier<T> currentSettings) {
        boolean isCurrent(ServerConfig config) {
            return extractor.apply(config).equals(currentSettings.get());
        }

        void apply(ServerConfig config) {
            applier.accept(extractor.apply(config));
        }
    }

    /** Holds the current settings for a component that reads them on each use. */
    private static final class SettingsHolder<T> implements Supplier<T> {
        private volatile T value;

        SettingsHolder(T value) {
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

    /** Returns a supplier of the current settings, for a component that reads them on each use. */
    public synchronized <T> Supplier<T> value(String name, Function<ServerConfig, T> extractor) {
        SettingsHolder<T> value = new SettingsHolder<>(extractor.apply(current));
        register(name, extractor, value::set, value);
        return value;
    }

    /** Registers a component that acts on changes. It must already use the settings of {@link #get()}. */
    public <T> void register(
            String name, Function<ServerConfig, T> extractor, Consumer<T> applier, Supplier<T> currentSettings) {
        components.add(new Component<>(name, extractor, applier, currentSettings));
    }

    /** Registers a consumer, and calls it with the current settings and after each change. */
    public synchronized <T> void subscribe(String name, Function<ServerConfig, T> extractor, Consumer<T> applier) {
        SettingsHolder<T> lastApplied = new SettingsHolder<>(extractor.apply(current));
        applier.accept(lastApplied.get());
        register(
                name,
                extractor,
                next -> {
                    applier.accept(next);
                    lastApplied.set(next);
                },
                lastApplied);
    }

    /** Unregisters all components, after the node has closed. */
    public void unregisterAll() {
        components.clear();
    }

    /** Returns the settings that each component currently uses, by component name. */
    public Map<String, Object> inUse() {
        Map<String, Object> byName = new TreeMap<>();
        components.forEach(component ->
                byName.put(component.name(), component.currentSettings().get()));
        return byName;
    }

    /**
     * Applies the configuration to the components whose settings differ.
     *
     * @throws RefusedException if one rejects it; the others are rolled back
     */
    public synchronized void change(ServerConfig next) throws RefusedException {
        Deque<Component<?>> updatedComponents = new ArrayDeque<>();
        for (Component<?> component : components) {
            if (component.isCurrent(next)) {
                continue;
            }
            try {
                component.apply(next);
                updatedComponents.push(component);
            } catch (RuntimeException e) {
                updatedComponents.forEach(this::restore);
                throw new RefusedException(component.name(), e);
            }
        }
        current = next;
    }

    private void restore(Component<?> component) {
        try {
            component.apply(current);
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to restore the previous settings of {} after a refused reload, so it may"
                            + " still use the new ones: correct the configuration and restart this node",
                    component.name(),
                    e);
        }
    }
}
