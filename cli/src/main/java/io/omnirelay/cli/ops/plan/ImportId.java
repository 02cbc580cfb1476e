package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.domain.decisions.LaterDecisions;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.transport.internal.DeterministicBytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/**
 * Identifies an import, and gives its requests their ids. The same request gets the same id in every run of the import,
 * so the registry applies it only once.
 *
 * @param mayHaveRun false if the id was generated for this run
 */
public record ImportId(String text, boolean mayHaveRun) {
    private static final int PREFIX_DIGITS = 12;
    private static final int REQUEST_HASH_BYTES = 16;

    /** Returns the beginning of all its request ids, by which its audit entries are recognized. */
    String requestIdPrefix() {
        return LaterDecisions.REQUEST_ID_PREFIX + Sha256.hex(text).substring(0, PREFIX_DIGITS);
    }

    /** @param etag is included because a change that was decided again for a newer version is another mutation */
    String requestId(Message request, String etag) {
        MessageDigest digest = Sha256.newDigest();
        for (String part : List.of(text, request.getDescriptorForType().getFullName(), etag)) {
            digest.update(part.getBytes(StandardCharsets.UTF_8));
            digest.update((byte) 0);
        }
        digest.update(DeterministicBytes.of(request));
        return requestIdPrefix() + HexFormat.of().formatHex(digest.digest(), 0, REQUEST_HASH_BYTES);
    }
}
