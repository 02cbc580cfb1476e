package io.meshkit.domain.outcomes;

import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.ErrorDetail;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Keeps the wording of a stored rejection from affecting any decision. Members of two versions may word the same
 * rejection differently, so its message and hint count as a fixed size, and are shortened to fit into it.
 */
public final class StoredRejections {
    /** The limit on the stored message, and on the stored hint. */
    private static final int TEXT_BYTES_MAX = 512;

    /** The tags and lengths that the two texts add to the encoded row, at most. */
    private static final int FRAMING_BYTES = 8;

    private static final String ELLIPSIS = "...";

    private StoredRejections() {}

    /** Shortens the message and the hint, if the row holds a rejection. */
    public static void shorten(DedupeRow.Builder row) {
        if (row.getOutcome().hasRejection()) {
            ErrorDetail.Builder rejection = row.getOutcomeBuilder().getRejectionBuilder();
            rejection.setMessage(shorten(rejection.getMessage())).setHint(shorten(rejection.getHint()));
        }
    }

    private static String shorten(String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length <= TEXT_BYTES_MAX) {
            return text;
        }
        // The encoder stops before the first character that does not fit.
        CharBuffer chars = CharBuffer.wrap(text);
        StandardCharsets.UTF_8
                .newEncoder()
                .encode(chars, ByteBuffer.allocate(TEXT_BYTES_MAX - ELLIPSIS.length()), true);
        return text.substring(0, chars.position()) + ELLIPSIS;
    }

    /** Returns the size of any row in bytes, with the fixed size in place of a rejection's texts. */
    public static int countedBytes(DedupeRow row) {
        if (!row.getOutcome().hasRejection()) {
            return row.getSerializedSize();
        }
        DedupeRow.Builder withoutTexts = row.toBuilder();
        withoutTexts.getOutcomeBuilder().getRejectionBuilder().clearMessage().clearHint();
        return withoutTexts.build().getSerializedSize() + 2 * TEXT_BYTES_MAX + FRAMING_BYTES;
    }
}
