package io.omnirelay.cli.common;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.TransactRequest;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds the limit that a record or a request exceeds if it is too large to send. The registry would refuse it by its
 * size before it checks any field, and so could not name the cause. Smaller messages are left to the registry.
 */
public final class OversizedMessages {
    /** The default of {@code limits.request-bytes-max}. Every valid record fits. */
    private static final int RECORD_BYTES_MAX = 1 << 20;

    /** The highest value of {@code limits.request-bytes-max}. */
    private static final int REQUEST_BYTES_MAX = 2 << 20;

    private OversizedMessages() {}

    /** Returns the limit that the record exceeds, or empty if it is small enough to send. */
    public static Optional<String> problemOfRecord(Message record) {
        return problem(record, "record", RECORD_BYTES_MAX);
    }

    /** @throws RegistryException LIMIT_EXCEEDED if the request is too large, and no registry would accept it */
    public static void check(Message request) {
        problem(request, "request", REQUEST_BYTES_MAX).ifPresent(problem -> {
            throw refusal(problem);
        });
    }

    /** Returns the error for input that is too large to read, with the limits that it most likely exceeds. */
    public static RegistryException unreadable(String file, String problem) {
        return refusal(file + ": " + problem + "; a config document holds at most "
                + (DomainLimits.CONFIG_BYTES_MAX >> 10) + " KiB, and a record at most " + DomainLimits.LABELS_MAX
                + " labels and " + DomainLimits.ANNOTATIONS_MAX + " annotations");
    }

    public static RegistryException refusal(String problem) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED, problem, "Nothing was sent. Reduce its size, or split it into several.");
    }

    private static Optional<String> problem(Message message, String noun, int bytesMax) {
        int bytes = message.getSerializedSize();
        if (bytes <= RECORD_BYTES_MAX) {
            return Optional.empty();
        }
        return exceededLimit(message, "")
                .or(() -> bytes <= bytesMax
                        ? Optional.empty()
                        : Optional.of("the " + noun + " has " + bytes + " bytes, but at most " + bytesMax
                                + " are allowed; its largest field is " + largestField(message)));
    }

    private static Optional<String> exceededLimit(Message message, String path) {
        return switch (message) {
            case ConfigText text ->
                atMost(DomainLimits.CONFIG_BYTES_MAX, text.getContentBytes().size(), path + ".content", "bytes");
            case Struct document
            when document.getSerializedSize() > DomainLimits.CONFIG_ENCODED_BYTES_MAX ->
                Optional.of(path + " has too many keys or too long values: it takes " + document.getSerializedSize()
                        + " bytes, but a structured document holds at most " + DomainLimits.CONFIG_ENCODED_BYTES_MAX
                        + ", and " + (DomainLimits.CONFIG_BYTES_MAX >> 10) + " KiB as compact JSON");
            case Struct document -> Optional.empty();
            case TransactRequest request
            when request.getOperationsCount() > DomainLimits.TRANSACTION_OPERATIONS_MAX ->
                atMost(DomainLimits.TRANSACTION_OPERATIONS_MAX, request.getOperationsCount(), "operations", "entries");
            default ->
                message.getAllFields().entrySet().stream()
                        .flatMap(field -> exceededLimit(
                                field.getKey(),
                                field.getValue(),
                                (path.isEmpty() ? "" : path + ".")
                                        + field.getKey().getJsonName())
                                .stream())
                        .findFirst();
        };
    }

    private static Optional<String> exceededLimit(FieldDescriptor field, Object value, String path) {
        if (!(value instanceof List<?> items)) {
            return value instanceof Message message ? exceededLimit(message, path) : Optional.empty();
        }
        String name = field.getName();
        if (field.isMapField() && name.endsWith("labels")) {
            return exceededByMap(items, path, DomainLimits.LABELS_MAX, DomainLimits.LABEL_BYTES_MAX);
        }
        if (field.isMapField() && name.endsWith("annotations")) {
            return exceededByMap(items, path, DomainLimits.ANNOTATIONS_MAX, DomainLimits.ANNOTATION_BYTES_MAX);
        }
        return IntStream.range(0, items.size())
                .mapToObj(i -> exceededLimit(field, items.get(i), path + "[" + i + "]"))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> exceededByMap(List<?> entries, String path, int entriesMax, int valueBytesMax) {
        return atMost(entriesMax, entries.size(), path, "entries")
                .or(() -> atMost(DomainLimits.LABEL_BYTES_MAX, longest(entries, "key"), path, "bytes in a key"))
                .or(() -> atMost(valueBytesMax, longest(entries, "value"), path, "bytes in a value"));
    }

    private static int longest(List<?> entries, String part) {
        return entries.stream()
                .map(Message.class::cast)
                .map(entry -> entry.getField(entry.getDescriptorForType().findFieldByName(part)))
                .mapToInt(text -> text.toString().getBytes(StandardCharsets.UTF_8).length)
                .max()
                .orElse(0);
    }

    private static Optional<String> atMost(int limit, int actual, String path, String unit) {
        return actual <= limit
                ? Optional.empty()
                : Optional.of(path + " has " + actual + " " + unit + ", but at most " + limit + " are allowed");
    }

    private static String largestField(Message message) {
        Optional<Map.Entry<FieldDescriptor, Object>> largest = message.getAllFields().entrySet().stream()
                .max(Comparator.comparingInt(field -> message.newBuilderForType()
                        .setField(field.getKey(), field.getValue())
                        .build()
                        .getSerializedSize()));
        return largest.map(field -> field.getKey().getJsonName()
                        + switch (field.getValue()) {
                            case List<?> items -> ", with " + items.size() + " entries";
                            case Message part -> "." + largestField(part);
                            default -> "";
                        })
                .orElse("");
    }
}
