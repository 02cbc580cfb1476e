package io.meshkit.server.api.watch;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.WatchBatch;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.transport.EncodedMessage;
import io.omnirelay.transport.json.ProtoJson;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@link Sink} (the outgoing side of a watch stream) that combines the watch messages sent before each {@link #flush}
 * into one response, because the fixed cost of sending a response exceeds that of a typical change. It never waits for
 * later changes, and reuses the encoded bytes that all watchers share. Not thread-safe.
 */
final class BatchingSink implements Sink {
    /** The size limit of a batch. A larger message is sent alone. */
    static final int BYTES_MAX = 32 << 10;

    private final Sink delegate;
    private final List<EncodedMessage> pendingMessages = new ArrayList<>();
    private int pendingBytes;

    BatchingSink(Sink delegate) {
        this.delegate = delegate;
    }

    @Override
    public boolean isReady() {
        return delegate.isReady();
    }

    @Override
    public String identity() {
        return delegate.identity();
    }

    @Override
    public void send(EncodedMessage message) {
        if (pendingBytes + message.bytes() > BYTES_MAX) {
            flush();
        }
        pendingMessages.add(message);
        pendingBytes += message.bytes();
        if (pendingBytes >= BYTES_MAX) {
            flush();
        }
    }

    @Override
    public void flush() {
        if (!pendingMessages.isEmpty()) {
            EncodedMessage lastMessage = pendingMessages.removeLast();
            EncodedMessage batch = pendingMessages.isEmpty() ? lastMessage : withEarlier(lastMessage, pendingMessages);
            pendingMessages.clear();
            pendingBytes = 0;
            delegate.send(batch);
        }
    }

    @Override
    public void complete() {
        flush();
        delegate.complete();
    }

    @Override
    public void fail(RegistryException error) {
        flush();
        delegate.fail(error);
    }

    @Override
    public void revalidate() {
        delegate.revalidate();
    }

    /** Builds one response from the last message, with the preceding messages in its {@code earlier} field. */
    private static EncodedMessage withEarlier(EncodedMessage lastMessage, List<EncodedMessage> earlierMessages) {
        // Builds the protobuf encoding by hand: fieldHead is the tag and length that precede a nested message.
        List<byte[]> parts = new ArrayList<>();
        int bytes = 0;
        for (EncodedMessage message : earlierMessages) {
            byte[] head = EncodedBody.fieldHead(WatchBatch.MESSAGES_FIELD_NUMBER, message.bytes());
            parts.add(head);
            parts.addAll(message.protobuf());
            bytes += head.length + message.bytes();
        }
        parts.addFirst(EncodedBody.fieldHead(WatchResponse.EARLIER_FIELD_NUMBER, bytes));
        parts.addAll(lastMessage.protobuf());
        // This copy has no JSON form. It is decoded only if a client needs the batch as JSON.
        EncodedMessage binary = new EncodedMessage(parts, List::of, lastMessage.eventId(), lastMessage.eventName());
        return new EncodedMessage(
                parts,
                () -> List.of(ProtoJson.print(binary.decode(WatchResponse.parser()))),
                lastMessage.eventId(),
                lastMessage.eventName());
    }
}
