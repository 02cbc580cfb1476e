package io.meshkit.server.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.meshkit.api.RegistryException;
import io.meshkit.server.api.MessageSanitizer.Mode;
import io.meshkit.v1.RecordMeta;
import io.omnirelay.transport.GrpcErrors;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates each client request on the receiving node. It rejects values that cannot be represented in JSON, such as
 * invalid timestamps, and discards unknown fields.
 *
 * <p>Unknown fields are not rejected, because newer clients send them during an upgrade, and because clients write back
 * records that earlier releases stored with such fields. A record that is written back may likewise contain an invalid
 * value that an earlier release stored. That value is replaced by the nearest valid one instead of being rejected.
 */
public final class RequestValidator {
    private static final String LEGACY_API = "omnirelay.mesh.control.v1";

    private RequestValidator() {}

    /**
     * Returns the request to serve, which is the same object unless something had to be changed.
     *
     * @param storedRecordLookup looks up the stored version of a record in the request; called only if the record is invalid
     * @throws RegistryException INVALID_REQUEST or LIMIT_EXCEEDED, with the path of the field
     */
    public static Message validate(Message request, Function<Message, Optional<Message>> storedRecordLookup) {
        boolean isLegacy = request.getDescriptorForType().getFullName().startsWith(LEGACY_API);
        try {
            // The legacy API allows unknown enum numbers. The lambda is the fallback for a message with an invalid
            // value.
            return new MessageSanitizer(
                            isLegacy ? Mode.REFUSE_EXCEPT_ENUMS : Mode.REFUSE,
                            (message, problem) -> repairIfAlreadyStored(message, storedRecordLookup)
                                    .orElseThrow(() -> problem))
                    .clean(request);
        } catch (InvalidValueException e) {
            throw e.toRegistryException();
        }
    }

    /** Returns the repaired record if each of its invalid values equals the stored one, and empty otherwise. */
    private static Optional<Message> repairIfAlreadyStored(
            Message record, Function<Message, Optional<Message>> storedRecordLookup) {
        FieldDescriptor metaField = record.getDescriptorForType().findFieldByName("meta");
        if (metaField == null || !(record.getField(metaField) instanceof RecordMeta meta)) {
            return Optional.empty();
        }
        Message storedRecord = storedRecordLookup.apply(record).orElse(null);
        if (storedRecord == null) {
            return Optional.empty();
        }
        Message repaired = MessageSanitizer.REPAIRING.clean(record);
        for (FieldDescriptor field : record.getDescriptorForType().getFields()) {
            Object requestValue = record.getField(field);
            Object validValue = repaired.getField(field);
            Object storedValue = storedRecord.getField(field);
            // On a retry, the stored value is the repaired one that the first attempt wrote.
            boolean isRetry = meta.getModRevision() > 0 && validValue.equals(storedValue);
            if (!requestValue.equals(validValue) && !requestValue.equals(storedValue) && !isRetry) {
                return Optional.empty();
            }
        }
        return Optional.of(repaired);
    }

    /** Returns an interceptor that validates the requests of server-streaming calls. */
    public static ServerInterceptor streamInterceptor() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return new StreamListener<>(call, next.startCall(call, headers));
            }
        };
    }

    private static final class StreamListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private @Nullable RegistryException refusal;

        StreamListener(ServerCall<Q, ?> call, ServerCall.Listener<Q> next) {
            super(next);
            this.call = call;
        }

        @Override
        @SuppressWarnings("unchecked") // Validation keeps the type of a message.
        public void onMessage(Q request) {
            Q validValue;
            try {
                validValue = (Q) validate((Message) request, record -> Optional.empty());
            } catch (RegistryException e) {
                refusal = e;
                return;
            }
            super.onMessage(validValue);
        }

        @Override
        public void onHalfClose() {
            if (refusal == null) {
                super.onHalfClose();
            } else {
                GrpcErrors.close(call, refusal);
            }
        }
    }
}
