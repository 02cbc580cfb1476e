package io.meshkit.client;

import com.google.protobuf.Struct;
import io.meshkit.client.internal.threads.Answer;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PatchConfigRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The RPCs for config documents. */
public class ConfigApi {
    private final MeshKitClient client;

    /** A fake for tests: only what is overridden answers. */
    protected ConfigApi() {
        this(Fake.CLIENT);
    }

    ConfigApi(MeshKitClient client) {
        this.client = client;
    }

    public ConfigDocument get(String name) {
        return Answer.of(getAsync(name));
    }

    public CompletableFuture<ConfigDocument> getAsync(String name) {
        return client.ask(
                ConfigServiceGrpc.getGetConfigMethod(),
                GetConfigRequest.newBuilder().setName(name).build(),
                GetConfigResponse::getConfig);
    }

    /** All that match, in order of name, fetched page by page. */
    public Stream<ConfigDocument> list(ListConfigRequest request) {
        return client.pages(ConfigServiceGrpc.getListConfigMethod(), request).records(ConfigDocument.class);
    }

    public CompletableFuture<List<ConfigDocument>> listAsync(ListConfigRequest request) {
        return client.pages(ConfigServiceGrpc.getListConfigMethod(), request).recordsAsync(ConfigDocument.class);
    }

    /** Applies a JSON merge patch. */
    public ConfigMutationResponse patch(String name, Struct patch, MutationOptions options) {
        return Answer.of(patchAsync(name, patch, options));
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

    public ConfigMutationResponse delete(String name, MutationOptions options) {
        return Answer.of(deleteAsync(name, options));
    }

    public CompletableFuture<ConfigMutationResponse> deleteAsync(String name, MutationOptions options) {
        return client.callAsync(
                ConfigServiceGrpc.getDeleteConfigMethod(),
                DeleteConfigRequest.newBuilder()
                        .setName(name)
                        .setOptions(options)
                        .build());
    }
}
