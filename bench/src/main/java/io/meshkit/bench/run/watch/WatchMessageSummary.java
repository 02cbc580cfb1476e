package io.meshkit.bench.run.watch;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchResponse;
import java.io.IOException;
import java.io.InputStream;

/**
 * The few fields of a {@code WatchResponse} that the watch benchmark needs. They are read directly from the wire
 * format, so that a thousand watchers in one process do not use more CPU than the node that serves them.
 *
 * @param eventFieldNumber the field number of the event in {@code WatchResponse}
 * @param sentNanos the send time that the benchmark's writer put in the change's {@code reason}, or 0
 */
record WatchMessageSummary(int eventFieldNumber, long revision, long sentNanos) {

    boolean isChange() {
        return eventFieldNumber == WatchResponse.CHANGE_FIELD_NUMBER;
    }

    /** Returns true for the event that says that the watch has caught up with the current revision. */
    boolean isSynced() {
        return eventFieldNumber == WatchResponse.SYNCED_FIELD_NUMBER;
    }

    /** Returns a marshaller that only parses. */
    static MethodDescriptor.Marshaller<WatchMessageSummary> marshaller() {
        return new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(WatchMessageSummary message) {
                throw new UnsupportedOperationException("serializing a watch response is not supported");
            }

            @Override
            public WatchMessageSummary parse(InputStream stream) {
                try {
                    return read(CodedInputStream.newInstance(stream));
                } catch (IOException e) {
                    throw new IllegalStateException("failed to parse a watch response", e);
                }
            }
        };
    }

    static WatchMessageSummary read(CodedInputStream in) throws IOException {
        int eventFieldNumber = 0;
        long revision = 0;
        long sendTimeNanos = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            if (field == WatchResponse.RESUME_TOKEN_FIELD_NUMBER) {
                in.skipField(tag);
            } else if (field == WatchResponse.REVISION_FIELD_NUMBER) {
                revision = in.readInt64();
            } else {
                eventFieldNumber = field;
                if (field == WatchResponse.CHANGE_FIELD_NUMBER) {
                    int limit = in.pushLimit(in.readRawVarint32());
                    sendTimeNanos = readSendTime(in);
                    in.popLimit(limit);
                } else {
                    in.skipField(tag);
                }
            }
        }
        return new WatchMessageSummary(eventFieldNumber, revision, sendTimeNanos);
    }

    private static long readSendTime(CodedInputStream in) throws IOException {
        long sendTimeNanos = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == WatchChange.REASON_FIELD_NUMBER) {
                sendTimeNanos = parseLongOrZero(in.readString());
            } else {
                in.skipField(tag);
            }
        }
        return sendTimeNanos;
    }

    /** Returns 0 if the text is not a number, as when another client made the change. */
    private static long parseLongOrZero(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
