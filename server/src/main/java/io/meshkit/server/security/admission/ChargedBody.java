package io.meshkit.server.security.admission;

import com.google.common.primitives.Bytes;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a response whose size depends on the stored records. It is charged to the current call while it grows, so that
 * the call fails before it can fill the heap. Not thread-safe.
 */
public final class ChargedBody {
    /** The parts and the joined body are in memory at the same time. */
    private static final int COPIES = 2;

    private static final long BYTES_MAX = 1 << 30;

    private final Permit permit = Permit.current();
    private final List<byte[]> parts = new ArrayList<>();
    private final String hint;
    private long bytes;

    /** @param hint tells the caller how to request a smaller response */
    public ChargedBody(String hint) {
        this.hint = hint;
    }

    /** @throws RegistryException OVERLOADED if there is no room now, or LIMIT_EXCEEDED if there never will be */
    public void append(String text) {
        byte[] part = text.getBytes(StandardCharsets.UTF_8);
        bytes += part.length;
        long bytesMax = Math.min(BYTES_MAX, permit.unsentBytesMax() / COPIES);
        if (bytes > bytesMax) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the response would exceed " + Quantities.formatMiB(bytesMax),
                    hint + " Alternatively, raise admission.unsent-bytes-max.");
        }
        permit.chargeResponse((long) COPIES * part.length);
        parts.add(part);
    }

    /** Returns the body, which stays charged until the client has it. Call this once. */
    public byte[] finish() {
        byte[] body = Bytes.concat(parts.toArray(byte[][]::new));
        parts.clear();
        permit.refund(Resource.RESPONSES, bytes);
        return body;
    }
}
