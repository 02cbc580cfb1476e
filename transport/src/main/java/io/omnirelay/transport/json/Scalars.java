package io.omnirelay.transport.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;

/**
 * Parses the value of a scalar or enum protobuf field from text, for JSON bodies, paths, queries and headers.
 *
 * <p>An invalid value throws an IllegalArgumentException whose message is meant to follow the field's name: {@code must
 * be an integer from 0 to 4294967295, is "x"}.
 */
public final class Scalars {
    private static final BigInteger UINT32_MAX = BigInteger.valueOf(0xFFFF_FFFFL);
    private static final BigInteger UINT64_MAX = BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE);
    /** A larger exponent exceeds every integer type. The limit keeps 1e999999999 from being expanded. */
    private static final int EXPONENT_MAX = 40;

    private Scalars() {}

    /** Parses a value from a path, query, header or map key, where booleans and numbers are text too. */
    public static Object ofText(FieldDescriptor field, String text) {
        if (field.getJavaType() == FieldDescriptor.JavaType.BOOLEAN) {
            return switch (text) {
                case "true" -> true;
                case "false" -> false;
                default -> throw invalidValue(field, text);
            };
        }
        if (field.getJavaType() == FieldDescriptor.JavaType.ENUM && text.matches("-?[0-9]{1,10}")) {
            return ofNumber(field, text);
        }
        return ofString(field, text);
    }

    /** Parses a value from a JSON string. */
    static Object ofString(FieldDescriptor field, String text) {
        return switch (field.getJavaType()) {
            case STRING -> text;
            case BYTE_STRING -> decodeBase64(text);
            case ENUM -> {
                EnumValueDescriptor value = EnumNames.of(field.getEnumType()).find(text);
                if (value == null) {
                    throw invalidValue(field, text);
                }
                yield value;
            }
            case INT, LONG -> ofNumber(field, text);
            case DOUBLE, FLOAT ->
                switch (text) {
                    case "NaN" -> toFloatOrDouble(field, Double.NaN);
                    case "Infinity" -> toFloatOrDouble(field, Double.POSITIVE_INFINITY);
                    case "-Infinity" -> toFloatOrDouble(field, Double.NEGATIVE_INFINITY);
                    default -> ofNumber(field, text);
                };
            case BOOLEAN, MESSAGE -> throw invalidValue(field, text);
        };
    }

    static Object ofBoolean(FieldDescriptor field, boolean value) {
        if (field.getJavaType() != FieldDescriptor.JavaType.BOOLEAN) {
            throw invalidValue(field, Boolean.toString(value));
        }
        return value;
    }

    /** Parses a value from the text of a JSON number. */
    static Object ofNumber(FieldDescriptor field, String text) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 ->
                parseInteger(field, text, BigInteger.valueOf(Integer.MIN_VALUE), BigInteger.valueOf(Integer.MAX_VALUE))
                        .intValue();
            case UINT32, FIXED32 ->
                parseInteger(field, text, BigInteger.ZERO, UINT32_MAX).intValue();
            case INT64, SINT64, SFIXED64 ->
                parseInteger(field, text, BigInteger.valueOf(Long.MIN_VALUE), BigInteger.valueOf(Long.MAX_VALUE))
                        .longValue();
            case UINT64, FIXED64 ->
                parseInteger(field, text, BigInteger.ZERO, UINT64_MAX).longValue();
            case DOUBLE -> {
                double value = parseDecimal(field, text).doubleValue();
                if (Double.isInfinite(value)) {
                    throw invalidValue(field, text);
                }
                yield value == 0 && text.startsWith("-") ? -0.0 : value;
            }
            case FLOAT -> {
                float value = parseDecimal(field, text).floatValue();
                if (Float.isInfinite(value)) {
                    throw invalidValue(field, text);
                }
                yield value == 0 && text.startsWith("-") ? -0.0f : value;
            }
            case ENUM ->
                field.getEnumType()
                        .findValueByNumberCreatingIfUnknown(parseInteger(
                                        field,
                                        text,
                                        BigInteger.valueOf(Integer.MIN_VALUE),
                                        BigInteger.valueOf(Integer.MAX_VALUE))
                                .intValue());
            case BOOL, STRING, BYTES, MESSAGE, GROUP -> throw invalidValue(field, text);
        };
    }

    /** Decodes standard or URL-safe base64, with or without padding. */
    static ByteString decodeBase64(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == '=') {
            end--;
        }
        String standardBase64 = text.substring(0, end).replace('-', '+').replace('_', '/');
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(standardBase64));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("must be base64", e);
        }
    }

    /** Describes the values that a field accepts, as text that follows "must be". */
    public static String describe(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> "an integer from -2147483648 to 2147483647";
            case UINT32, FIXED32 -> "an integer from 0 to 4294967295";
            case INT64, SINT64, SFIXED64 -> "a 64-bit integer";
            case UINT64, FIXED64 -> "an unsigned 64-bit integer";
            case DOUBLE, FLOAT -> "a number";
            case BOOL -> "true or false";
            case STRING -> "a string";
            case BYTES -> "a base64 string";
            case ENUM ->
                "one of " + String.join(", ", EnumNames.of(field.getEnumType()).choices());
            case MESSAGE, GROUP -> "an object";
        };
    }

    /** Returns a "Did you mean" hint for an enum field, and an empty string for others. */
    static String hint(FieldDescriptor field, String text) {
        return field.getJavaType() == FieldDescriptor.JavaType.ENUM
                ? Suggestions.hint(text, EnumNames.of(field.getEnumType()).choices())
                : "";
    }

    private static Object toFloatOrDouble(FieldDescriptor field, double value) {
        return field.getJavaType() == FieldDescriptor.JavaType.FLOAT ? (Object) (float) value : (Object) value;
    }

    private static BigInteger parseInteger(FieldDescriptor field, String text, BigInteger min, BigInteger max) {
        BigDecimal decimal = parseDecimal(field, text);
        if (Math.abs((long) decimal.scale()) > EXPONENT_MAX + (long) decimal.precision()) {
            throw invalidValue(field, text);
        }
        BigInteger value;
        try {
            value = decimal.toBigIntegerExact();
        } catch (ArithmeticException e) {
            throw invalidValue(field, text);
        }
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw invalidValue(field, text);
        }
        return value;
    }

    private static BigDecimal parseDecimal(FieldDescriptor field, String text) {
        if (text.isEmpty() || text.length() > 128 || text.startsWith("+") || text.startsWith(".")) {
            throw invalidValue(field, text);
        }
        try {
            return new BigDecimal(text);
        } catch (NumberFormatException e) {
            throw invalidValue(field, text);
        }
    }

    private static IllegalArgumentException invalidValue(FieldDescriptor field, String text) {
        String truncatedText = text.length() <= 64 ? text : text.substring(0, 64) + "…";
        return new IllegalArgumentException("must be " + describe(field) + ", but is \"" + truncatedText + "\"");
    }
}
