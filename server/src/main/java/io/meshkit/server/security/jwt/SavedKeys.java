package io.meshkit.server.security.jwt;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the result of a source's last fetch in a file, so that sessions outlast a restart while the issuer is down. The
 * file's modification time is that of the fetch.
 *
 * @param clockMs returns the current Unix time in milliseconds
 */
public record SavedKeys(JwtKeys.Source source, Path file, LongSupplier clockMs) implements JwtKeys.Source {
    private static final Logger LOG = LoggerFactory.getLogger(SavedKeys.class);

    @Override
    public List<JWK> fetch() throws IOException, InterruptedException {
        try {
            List<JWK> keys = source.fetch();
            save(keys);
            return keys;
        } catch (JwksSource.NoUsableKeyException e) {
            save(List.of());
            throw e;
        }
    }

    private void save(List<JWK> keys) {
        try {
            SecretFiles.write(file, new JWKSet(keys).toString());
            Files.setLastModifiedTime(file, FileTime.fromMillis(clockMs.getAsLong()));
        } catch (IOException e) {
            LOG.warn("Failed to save an issuer's keys; will retry at the next fetch: {}", FileErrors.describe(e));
        }
    }

    /** Gives the cache the saved keys, if there are any. Call this before the cache is started. */
    public void restoreInto(JwtKeys cache) {
        try {
            long ageMs = clockMs.getAsLong() - Files.getLastModifiedTime(file).toMillis();
            cache.restore(JwksSource.parse(Files.readAllBytes(file), file.toString()), Math.max(0, ageMs));
        } catch (IOException e) {
            // The first fetch replaces a file that is missing or damaged.
        }
    }
}
