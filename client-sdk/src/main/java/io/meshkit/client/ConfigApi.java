package io.meshkit.client;

import com.google.protobuf.Struct;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.GetConfigStatusResponse;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetConfigVersionResponse;
import io.meshkit.v1.ListConfigHistoryRequest;
import io.meshkit.v1.ListConfigHistoryResponse;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Reads, writes and watches config documents, which are named JSON objects or text files in the registry. Obtain it
 * from {@link MeshKitClient#config()}.
 */
public class ConfigApi {
    private final MeshKitClient client;

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected ConfigApi() {
        this(TestFakes.CLIENT);
    }

    ConfigApi(MeshKitClient client) {
        this.client = client;
    }

    public ConfigDocument get(String name) {
        return Blocking.await(getAsync(name));
    }

    public CompletableFuture<ConfigDocument> getAsync(String name) {
        return client.callAndMap(
                ConfigServiceGrpc.getGetConfigMethod(),
                GetConfigRequest.newBuilder().setName(name).build(),
                GetConfigResponse::getConfig);
    }

    /** Lists the matching documents, sorted by name and fetched page by page. */
    public Stream<ConfigDocument> list(ListConfigRequest request) {
        return client.pages(ConfigServiceGrpc.getListConfigMethod(), request).records(ConfigDocument.class);
    }

    public CompletableFuture<List<ConfigDocument>> listAsync(ListConfigRequest request) {
        return client.pages(ConfigServiceGrpc.getListConfigMethod(), request).recordsAsync(ConfigDocument.class);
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

    /** Like {@link #reporter(String)}, with an instance name made of this process's host and process id. */
    public ConfigReporter reporter() {
        return reporter("");
    }

    /**
     * Returns a reporter with which an application that watches documents itself can report the versions that it uses.
     * {@link #watch} reports automatically.
     *
     * @param instance the name to show; it is truncated to 128 characters, and a blank one is replaced by the default
     */
    public ConfigReporter reporter(String instance) {
        return new ConfigReporter(client.configReports(), instance);
    }

    /** Returns which versions of a document the running instances have applied or rejected. */
    public GetConfigStatusResponse status(GetConfigStatusRequest request) {
        return Blocking.await(statusAsync(request));
    }

    public CompletableFuture<GetConfigStatusResponse> statusAsync(GetConfigStatusRequest request) {
        return client.callAsync(ConfigServiceGrpc.getGetConfigStatusMethod(), request);
    }

    /** Returns the last 20 versions of the document, newest first. */
    public List<ConfigVersion> history(String name) {
        return Blocking.await(historyAsync(name));
    }

    public CompletableFuture<List<ConfigVersion>> historyAsync(String name) {
        return client.callAndMap(
                ConfigServiceGrpc.getListConfigHistoryMethod(),
                ListConfigHistoryRequest.newBuilder().setName(name).build(),
                ListConfigHistoryResponse::getVersionsList);
    }

    /** Returns the version that was written at the given revision. */
    public ConfigDocument version(String name, long revision) {
        return Blocking.await(versionAsync(name, revision));
    }

    public CompletableFuture<ConfigDocument> versionAsync(String name, long revision) {
        return client.callAndMap(
                ConfigServiceGrpc.getGetConfigVersionMethod(),
                GetConfigVersionRequest.newBuilder()
                        .setName(name)
                        .setRevision(revision)
                        .build(),
                GetConfigVersionResponse::getConfig);
    }

    /** Creates a structured document, or replaces the content of an existing one. */
    public ConfigMutationResponse put(String name, Struct document, MutationOptions options) {
        return Blocking.await(putAsync(name, document, options));
    }

    public ConfigMutationResponse put(String name, Struct document) {
        return put(name, document, MutationOptions.getDefaultInstance());
    }

    public CompletableFuture<ConfigMutationResponse> putAsync(String name, Struct document, MutationOptions options) {
        return putAsync(name, PutConfigRequest.newBuilder().setDocument(document), options);
    }

    public CompletableFuture<ConfigMutationResponse> putAsync(String name, Struct document) {
        return putAsync(name, document, MutationOptions.getDefaultInstance());
    }

    /** Creates a text document, or replaces the content of an existing one. */
    public ConfigMutationResponse put(String name, ConfigText text, MutationOptions options) {
        return Blocking.await(putAsync(name, text, options));
    }

    public ConfigMutationResponse put(String name, ConfigText text) {
        return put(name, text, MutationOptions.getDefaultInstance());
    }

    public CompletableFuture<ConfigMutationResponse> putAsync(String name, ConfigText text, MutationOptions options) {
        return putAsync(name, PutConfigRequest.newBuilder().setText(text), options);
    }

    public CompletableFuture<ConfigMutationResponse> putAsync(String name, ConfigText text) {
        return putAsync(name, text, MutationOptions.getDefaultInstance());
    }

    private CompletableFuture<ConfigMutationResponse> putAsync(
            String name, PutConfigRequest.Builder content, MutationOptions options) {
        return client.callAsync(
                ConfigServiceGrpc.getPutConfigMethod(),
                content.setName(name).setOptions(options).build());
    }

    /** Applies a JSON merge patch. */
    public ConfigMutationResponse patch(String name, Struct patch, MutationOptions options) {
        return Blocking.await(patchAsync(name, patch, options));
    }

    public ConfigMutationResponse patch(String name, Struct patch) {
        return patch(name, patch, MutationOptions.getDefaultInstance());
    }

    public CompletableFuture<ConfigMutationResponse> patchAsync(String name, Struct patch, MutationOptions options) {
        return client.callAsync(
                ConfigServiceGrpc.getPatchConfigMethod(),
                PatchConfigRequest.newBuilder()
                        .setName(name)
                        .setPatch(patch)
                        .setOptions(options)
                        .build());
    }

    public CompletableFuture<ConfigMutationResponse> patchAsync(String name, Struct patch) {
        return patchAsync(name, patch, MutationOptions.getDefaultInstance());
    }

    public ConfigMutationResponse delete(String name, MutationOptions options) {
        return Blocking.await(deleteAsync(name, options));
    }

    public ConfigMutationResponse delete(String name) {
        return delete(name, MutationOptions.getDefaultInstance());
    }

    public CompletableFuture<ConfigMutationResponse> deleteAsync(String name, MutationOptions options) {
        return client.callAsync(
                ConfigServiceGrpc.getDeleteConfigMethod(),
                DeleteConfigRequest.newBuilder()
                        .setName(name)
                        .setOptions(options)
                        .build());
    }

    public CompletableFuture<ConfigMutationResponse> deleteAsync(String name) {
        return deleteAsync(name, MutationOptions.getDefaultInstance());
    }
}
