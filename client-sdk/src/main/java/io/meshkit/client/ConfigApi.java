package io.meshkit.client;

import io.meshkit.client.internal.threads.Blocking;
import io.omnirelay.internal.config.InstanceIdentity;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Reads, writes and watches config documents, which are named JSON objects or text files in the registry. Obtain it
 * from {@link MeshKitClient#config()}.
 */
public class ConfigApi extends ConfigMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected ConfigApi() {
        this(TestFakes.CLIENT);
    }

    ConfigApi(MeshKitClient client) {
        super(client);
    }

    /**
     * Deserializes the document into a Java record or bean, and keeps that value current until the result is closed.
     * Blocks until the first value is available.
     *
     * @throws io.meshkit.api.RegistryException if the document does not exist, cannot be read, or does not fit the type
     */
    public <T> LiveConfig<T> watch(String name, Class<T> type) {
        return Blocking.await(watchAsync(name, type));
    }

    public <T> CompletableFuture<LiveConfig<T>> watchAsync(String name, Class<T> type) {
        return LiveConfig.start(client, name, type, null);
    }

    /**
     * Like {@link #watch(String, Class)}, for an application that may start before the registry or its document. It keeps
     * waiting while the registry is unreachable or refuses the credential, and while the document is missing or does not
     * fit the type.
     *
     * @throws io.meshkit.api.RegistryException with the last of those causes, when the timeout has passed
     */
    public <T> LiveConfig<T> watch(String name, Class<T> type, Duration timeout) {
        return Blocking.await(watchAsync(name, type, timeout));
    }

    public <T> CompletableFuture<LiveConfig<T>> watchAsync(String name, Class<T> type, Duration timeout) {
        return LiveConfig.start(client, name, type, Objects.requireNonNull(timeout, "timeout"));
    }

    /** Like {@link #reporter(String)}, with the default instance name. */
    public ConfigReporter reporter() {
        return reporter("");
    }

    /**
     * Returns a reporter with which an application that watches documents itself can report the versions that it uses.
     * {@link #watch} reports automatically.
     *
     * @param instance the instance's name, which should stay the same after a restart. A blank one is replaced by the
     *     variable {@code MESHKIT_INSTANCE}, or else by the host's name and a hash of the directory and command line.
     */
    public ConfigReporter reporter(String instance) {
        return reporter(instance, Map.of());
    }

    /** Like {@link #reporter(String)}, with labels for releases in addition to those in {@code MESHKIT_INSTANCE_LABELS}. */
    public ConfigReporter reporter(String instance, Map<String, String> labels) {
        return new ConfigReporter(
                client.configReports(), InstanceIdentity.of(instance, labels, InstanceIdentity::processName));
    }
}
