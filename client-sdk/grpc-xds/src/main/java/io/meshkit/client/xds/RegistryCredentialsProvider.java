package io.meshkit.client.xds;

import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.xds.XdsCredentialsProvider;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Provides the channel credentials of type {@code meshkit} for an xDS bootstrap file, with which grpc-java
 * authenticates to the registry. The built-in type {@code tls} cannot load files. The {@code config} object has
 * {@code ca_certificate_file}, and either {@code certificate_file} with {@code private_key_file}, or
 * {@code token_file}.
 */
public final class RegistryCredentialsProvider extends XdsCredentialsProvider {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Reloads the certificate files, because workload certificates are renewed in place. */
    private static final ScheduledExecutorService RELOAD_EXECUTOR = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("meshkit-xds-certificate").daemon().factory());

    @Override
    protected ChannelCredentials newChannelCredentials(@Nullable Map<String, ?> config) {
        File ca = file(config, "ca_certificate_file");
        File certificate = file(config, "certificate_file");
        File key = file(config, "private_key_file");
        File token = file(config, "token_file");
        if ((certificate == null) != (key == null) || (certificate == null && token == null)) {
            throw new IllegalArgumentException(
                    "the meshkit credentials need certificate_file and private_key_file, or token_file");
        }
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
        try {
            if (ca != null) {
                tls.trustManager(ca);
            }
            if (certificate != null) {
                AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
                keys.updateIdentityCredentials(certificate, key, 1, TimeUnit.MINUTES, RELOAD_EXECUTOR);
                tls.keyManager(keys);
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "cannot read the meshkit credentials " + config + ": " + e
                            + (key == null
                                    ? ""
                                    : ". grpc-java needs the certificate in a file of its own, and an unencrypted"
                                            + " PKCS#8 key: openssl pkey -in " + key + " -out converted.key"),
                    e);
        }
        return token == null
                ? tls.build()
                : CompositeChannelCredentials.create(tls.build(), bearerCredentials(token.toPath()));
    }

    private static @Nullable File file(@Nullable Map<String, ?> config, String key) {
        return config != null && config.get(key) instanceof String path ? new File(path) : null;
    }

    /** Reads the file for each stream, so that the token can be replaced. */
    private static CallCredentials bearerCredentials(Path token) {
        return new CallCredentials() {
            @Override
            public void applyRequestMetadata(
                    CallCredentials.RequestInfo request, Executor executor, CallCredentials.MetadataApplier applier) {
                executor.execute(() -> {
                    try {
                        Metadata headers = new Metadata();
                        headers.put(
                                AUTHORIZATION,
                                "Bearer " + Files.readString(token).strip());
                        applier.apply(headers);
                    } catch (IOException e) {
                        applier.fail(Status.UNAUTHENTICATED
                                .withDescription("cannot read the token file " + token)
                                .withCause(e));
                    }
                });
            }
        };
    }

    @Override
    protected String getName() {
        return "meshkit";
    }

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int priority() {
        return 5;
    }
}
