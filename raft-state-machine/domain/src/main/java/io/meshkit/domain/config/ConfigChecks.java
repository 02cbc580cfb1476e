package io.meshkit.domain.config;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Validates a config document, either a JSON object or a text file, against the limits on size and depth. It also
 * rejects values that JSON cannot represent. Errors are collected in a {@link Check}.
 */
final class ConfigChecks {
    private ConfigChecks() {}

    /**
     * Validates a JSON document or patch.
     *
     * @param field the name of the request's field, for error messages
     */
    static void checkDocument(String field, Struct document, Check check) {
        checkObject(field, document, 1, check);
        if (!check.isClean()) {
            return;
        }
        // The JSON size is at most twice the protobuf size, so it need not be computed for a small document.
        if (2L * document.getSerializedSize() > DomainLimits.CONFIG_BYTES_MAX) {
            checkSize(field, jsonBytes(document), "bytes or more as compact JSON", check);
        }
        if (document.getSerializedSize() > DomainLimits.CONFIG_ENCODED_BYTES_MAX) {
            check.fail(Errors.ofField(
                    ErrorCode.LIMIT_EXCEEDED,
                    field,
                    "the structured document takes " + Quantities.formatBytes(document.getSerializedSize())
                            + " when encoded, but at most "
                            + Quantities.formatBytes(DomainLimits.CONFIG_ENCODED_BYTES_MAX)
                            + " are allowed",
                    "Store it as a text document, or split it into several documents."));
        }
    }

    /** Applies the lower size limit of feature level 2, which members of older releases enforce. */
    static void checkSizeAtFeatureLevel2(String field, Struct document, Check check) {
        check.atMost(DomainLimits.CONFIG_ENCODED_BYTES_MAX_AT_LEVEL_2, document.getSerializedSize(), field, "bytes");
    }

    static void checkOneContent(boolean hasDocument, boolean hasText, Check check) {
        check.that(
                hasDocument != hasText,
                "document",
                "exactly one of document and text is required",
                "Set either document to a JSON object, or text to a format and its content.");
    }

    static void checkText(ConfigText text, Check check) {
        check.that(
                text.getFormat() != ConfigFormat.UNRECOGNIZED,
                () -> Errors.invalid(
                        "text.format",
                        "the format of the text document is unknown",
                        "Use TEXT, YAML, JSON or PROPERTIES."));
        checkSize("text.content", text.getContentBytes().size(), "bytes", check);
    }

    private static void checkSize(String field, long bytes, String unit, Check check) {
        if (bytes > DomainLimits.CONFIG_BYTES_MAX) {
            check.fail(Errors.ofField(
                    ErrorCode.LIMIT_EXCEEDED,
                    field,
                    "the document has " + bytes + " " + unit + ", but at most " + DomainLimits.CONFIG_BYTES_MAX + " ("
                            + (DomainLimits.CONFIG_BYTES_MAX >> 10) + " KiB) are allowed",
                    "Split it into several documents."));
        }
    }

    /**
     * Returns a lower bound of the size as compact JSON: it ignores escapes, and counts three bytes for each number
     * that is not a small integer.
     */
    private static long jsonBytes(Struct struct) {
        // Two braces and the commas. Each member adds two quotes and a colon.
        long bytes = 1 + Math.max(1, struct.getFieldsCount());
        for (Map.Entry<String, Value> member : struct.getFieldsMap().entrySet()) {
            bytes += member.getKey().getBytes(StandardCharsets.UTF_8).length + 3 + jsonBytes(member.getValue());
        }
        return bytes;
    }

    private static long jsonBytes(Value value) {
        return switch (value.getKindCase()) {
            case STRUCT_VALUE -> jsonBytes(value.getStructValue());
            case LIST_VALUE -> {
                List<Value> items = value.getListValue().getValuesList();
                yield 1
                        + Math.max(1, items.size())
                        + items.stream().mapToLong(ConfigChecks::jsonBytes).sum();
            }
            case STRING_VALUE -> 2 + value.getStringValueBytes().size();
            case NUMBER_VALUE -> {
                double number = value.getNumberValue();
                yield Math.abs(number) < 1e15 && number == Math.rint(number)
                        ? Long.toString((long) number).length()
                        : 3;
            }
            case BOOL_VALUE -> value.getBoolValue() ? 4 : 5;
            case NULL_VALUE, KIND_NOT_SET -> 4;
        };
    }

    private static void checkObject(String field, Struct struct, int depth, Check check) {
        if (isTooDeep(field, depth, check)) {
            return;
        }
        struct.getFieldsMap().forEach((name, value) -> checkValue(field, value, depth, check));
    }

    private static void checkValue(String field, Value value, int depth, Check check) {
        switch (value.getKindCase()) {
            case STRUCT_VALUE -> checkObject(field, value.getStructValue(), depth + 1, check);
            case LIST_VALUE -> {
                if (!isTooDeep(field, depth + 1, check)) {
                    value.getListValue()
                            .getValuesList()
                            .forEach(element -> checkValue(field, element, depth + 1, check));
                }
            }
            case NUMBER_VALUE -> {
                if (!Double.isFinite(value.getNumberValue())) {
                    check.fail(Errors.invalid(
                            field,
                            field + " contains the number " + value.getNumberValue() + ", which JSON cannot represent",
                            "Use a finite number or a string."));
                }
            }
            case KIND_NOT_SET ->
                check.fail(Errors.invalid(
                        field,
                        field + " contains an entry that has no value",
                        "Set a value, or use an explicit null."));
            case NULL_VALUE, STRING_VALUE, BOOL_VALUE -> {}
        }
    }

    private static boolean isTooDeep(String field, int depth, Check check) {
        if (depth <= DomainLimits.CONFIG_DEPTH_MAX) {
            return false;
        }
        check.fail(Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                field,
                field + " is more than " + DomainLimits.CONFIG_DEPTH_MAX + " levels deep",
                "Reduce the nesting of objects and arrays."));
        return true;
    }
}
