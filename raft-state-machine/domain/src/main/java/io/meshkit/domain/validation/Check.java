package io.meshkit.domain.validation;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.ProtocolMessageEnum;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordMeta;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A fluent validator for the fields of a request, for rules that do not depend on the state. Each method checks one
 * field and returns this object. Only the first error is kept, and {@link #error} returns it.
 *
 * <p>An error names the field as in JSON, and has a hint on how to fix it. Not thread-safe.
 */
public final class Check {
    /** A revision without leading zeros, below 2^53 and so within 16 digits. */
    private static final Pattern ETAG = Pattern.compile("\"[1-9][0-9]{0,15}\"");

    private static final int SHA256_BYTES = 32;

    private static final int ID_LENGTH_MAX = 128;
    private static final Pattern ADDRESS =
            Pattern.compile("(?:\\[[0-9A-Fa-f:.]{2,45}]|[A-Za-z0-9._-]{1,253}):([0-9]{1,5})");
    private static final int PORT_MAX = 65_535;
    static final String LABEL_KEY_RESERVED = ",=!()";
    private static final String ID_HINT =
            "Use 1 to 128 letters, digits, dots, underscores or hyphens, starting with a letter or digit.";

    private @Nullable ErrorDetail error;

    public Optional<ErrorDetail> error() {
        return Optional.ofNullable(error);
    }

    public boolean isClean() {
        return error == null;
    }

    public static boolean isId(String value) {
        return isIdentifier(value, "._-") && isAsciiLetterOrDigit(value.charAt(0));
    }

    public static boolean isRequestId(String value) {
        return isIdentifier(value, "._:-");
    }

    /** Records the error, unless there is one already. */
    public Check fail(ErrorDetail finding) {
        if (error == null) {
            error = finding;
        }
        return this;
    }

    /** Fails with INVALID_REQUEST unless the condition holds. */
    public Check that(boolean condition, String field, String message, String hint) {
        return condition ? this : fail(Errors.invalid(field, message, hint));
    }

    /** Fails unless the condition holds. The error is built only if it is the first one. */
    public Check that(boolean condition, Supplier<ErrorDetail> failure) {
        return condition || !isClean() ? this : fail(failure.get());
    }

    /** Fails with LIMIT_EXCEEDED if the value is greater. */
    public Check atMost(long max, long value, String field, String unit) {
        return value <= max
                ? this
                : fail(Errors.ofField(
                        ErrorCode.LIMIT_EXCEEDED,
                        field,
                        field + " has " + value + " " + unit + ", but at most " + max + " are allowed",
                        "Use at most " + max + " " + unit + "."));
    }

    /** Checks a required record id. */
    public Check id(String field, String value) {
        if (value.isEmpty()) {
            return fail(missing(field, ID_HINT));
        }
        return isId(value) ? this : fail(Errors.invalid(field, field + " is not a valid id: " + quote(value), ID_HINT));
    }

    /** Checks a record id that may be empty. */
    public Check optionalId(String field, String value) {
        return value.isEmpty() ? this : id(field, value);
    }

    /** Checks that the text is not blank. */
    public Check required(String field, String value, String hint) {
        return that(!value.isBlank(), () -> missing(field, hint));
    }

    /** Checks a short, printable text, such as a role or a region. */
    public Check text(String field, String value) {
        return text(field, value, DomainLimits.TEXT_BYTES_MAX);
    }

    public Check text(String field, String value, int bytesMax) {
        that(
                !hasControl(value),
                () -> Errors.invalid(field, field + " contains a control character", "Use only printable characters."));
        return bytesAtMost(bytesMax, value, field, "bytes");
    }

    /** Checks a list of short texts, none of them blank. */
    public Check texts(String field, List<String> values) {
        atMost(DomainLimits.LIST_MAX, values.size(), field, "elements");
        for (int i = 0; i < values.size() && isClean(); i++) {
            String element = field + "[" + i + "]";
            required(element, values.get(i), "Remove the blank entry from the list.");
            text(element, values.get(i));
        }
        return this;
    }

    /** Checks a list of record ids. */
    public Check ids(String field, List<String> values) {
        atMost(DomainLimits.LIST_MAX, values.size(), field, "elements");
        for (int i = 0; i < values.size() && isClean(); i++) {
            id(field + "[" + i + "]", values.get(i));
        }
        return this;
    }

    /** Checks the size of a list, and calls the given check with the index of each element. */
    public Check each(String field, int count, IntConsumer elementCheck) {
        atMost(DomainLimits.LIST_MAX, count, field, "elements");
        for (int i = 0; i < count && isClean(); i++) {
            elementCheck.accept(i);
        }
        return this;
    }

    /** Checks that the transport is one of {@code transports}, and that the address is {@code host:port}. */
    public Check endpoint(String field, List<String> transports, String transport, String address) {
        that(
                transports.contains(transport),
                () -> Errors.unknownValue(field + ".transport", "transport", transport, transports));
        var matcher = ADDRESS.matcher(address);
        boolean valid = matcher.matches()
                && Integer.parseInt(matcher.group(1)) >= 1
                && Integer.parseInt(matcher.group(1)) <= PORT_MAX;
        return that(
                valid,
                () -> Errors.invalid(
                        field + ".address",
                        "invalid address " + quote(address),
                        "Use the form HOST:PORT, such as peer-1.example:8443."));
    }

    /** Checks for a finite number within [min, max]. */
    public Check number(String field, double value, double min, double max) {
        if (Double.isFinite(value) && value >= min && value <= max) {
            return this;
        }
        return fail(Errors.invalid(
                field,
                field + " is " + value + ", which is out of range",
                "Specify a finite number "
                        + (max == Double.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max) + "."));
    }

    /** Checks for a non-negative duration within protobuf's range of 10,000 years. */
    public Check duration(String field, Duration value) {
        boolean valid = value.getSeconds() >= 0
                && value.getSeconds() <= 315_576_000_000L
                && value.getNanos() >= 0
                && value.getNanos() < 1_000_000_000;
        return that(
                valid,
                () -> Errors.invalid(
                        field,
                        field
                                + (value.getSeconds() < 0 || value.getNanos() < 0
                                        ? " is negative"
                                        : " is not a valid duration"),
                        "Specify a duration such as 5s."));
    }

    /** Checks for a duration between the two limits, both inclusive. */
    public Check duration(String field, Duration value, long minMs, long maxMs) {
        duration(field, value);
        long ms = Times.ms(value);
        return that(ms >= minMs && ms <= maxMs, () -> durationOutOfRange(field, ms, minMs, maxMs));
    }

    /** Checks the size of a secret's SHA-256 hash; secrets are hashed before they enter the log. */
    public Check secretSha256(ByteString hash) {
        return that(hash.size() == SHA256_BYTES, () -> Errors.invalidGeneratedHash("secretSha256", hash));
    }

    /** Checks for an enum value that this version knows, other than the unspecified one. */
    public Check known(String field, ProtocolMessageEnum value) {
        return that(
                isKnown(value) && value.getNumber() != 0,
                () -> Errors.invalid(
                        field,
                        field + (isKnown(value) ? " is missing" : " has an unknown value"),
                        "Use one of: " + enumNames(value) + "."));
    }

    /** Checks for an enum value that this version knows, or the unspecified one. */
    public Check knownOrUnset(String field, ProtocolMessageEnum value) {
        return that(
                isKnown(value),
                () -> Errors.invalid(
                        field, field + " has an unknown value", "Omit it, or use one of: " + enumNames(value) + "."));
    }

    /** Checks the labels and annotations, the only parts of a record's metadata that a request sets. */
    public Check meta(String field, RecordMeta meta) {
        labels(field + ".labels", meta.getLabelsMap());
        Map<String, String> annotations = meta.getAnnotationsMap();
        String path = field + ".annotations";
        atMost(DomainLimits.ANNOTATIONS_MAX, annotations.size(), path, "entries");
        annotations.forEach((key, value) -> {
            labelKey(path, key);
            if (!isWithin(DomainLimits.ANNOTATION_BYTES_MAX, value)) {
                bytesAtMost(DomainLimits.ANNOTATION_BYTES_MAX, value, path + "." + quote(key), "bytes");
            }
        });
        return this;
    }

    public Check labels(String field, Map<String, String> labels) {
        atMost(DomainLimits.LABELS_MAX, labels.size(), field, "entries");
        labels.forEach((key, value) -> {
            labelKey(field, key);
            if (isClean()) {
                text(field + "." + key, value, DomainLimits.LABEL_BYTES_MAX);
            }
        });
        return this;
    }

    /** Checks a label or annotation key, which must not contain the operators of label selectors. */
    public Check labelKey(String field, String key) {
        if (!isLabelKey(key)) {
            fail(Errors.invalid(
                    field,
                    "invalid label or annotation key " + quote(key),
                    "Use a non-empty key without whitespace or any of the characters '" + LABEL_KEY_RESERVED + "'."));
        }
        return isWithin(DomainLimits.LABEL_BYTES_MAX, key)
                ? this
                : bytesAtMost(DomainLimits.LABEL_BYTES_MAX, key, field + "." + quote(key), "bytes in its key");
    }

    /** Checks the options that every mutation has. */
    public Check options(MutationOptions options) {
        that(
                options.getRequestId().isEmpty() || isRequestId(options.getRequestId()),
                () -> Errors.invalid(
                        "options.requestId",
                        "invalid request id " + quote(options.getRequestId()),
                        "Use 1 to 128 letters, digits, dots, underscores, colons or hyphens."));
        bytesAtMost(DomainLimits.REASON_BYTES_MAX, options.getReason(), "options.reason", "bytes");
        text("options.changeTicket", options.getChangeTicket(), DomainLimits.CHANGE_TICKET_BYTES_MAX);
        that(
                isCondition(options.getIfMatch()),
                () -> Errors.invalid(
                        "options.ifMatch",
                        "invalid etag " + quote(options.getIfMatch()),
                        "Specify the record's etag with its quotes, such as \"42\", or * for any version."));
        that(
                isCondition(options.getIfNoneMatch()),
                () -> Errors.invalid(
                        "options.ifNoneMatch",
                        "invalid etag " + quote(options.getIfNoneMatch()),
                        "Specify an etag with its quotes, or * to create the record only if it does not exist."));
        checkFencing(options);
        optionalId("options.approvalId", options.getApprovalId());
        that(
                !options.getRequestApproval() || options.getApprovalId().isEmpty(),
                () -> Errors.invalid(
                        "options.requestApproval",
                        "a mutation cannot both request an approval and use one",
                        "First set only requestApproval. Once the request is approved, set only approvalId."));
        return that(
                options.getExpectedVersion() >= 0,
                () -> Errors.negative("options.expectedVersion", options.getExpectedVersion()));
    }

    /**
     * Checks that a fencing token comes with exactly one source: a leadership scope (an election's name) or a shard.
     */
    private void checkFencing(MutationOptions options) {
        optionalId("options.fencingScope", options.getFencingScope());
        String shard = options.getFencingShard();
        int slash = shard.indexOf('/');
        that(
                shard.isEmpty() || (slash > 0 && isId(shard.substring(0, slash)) && isId(shard.substring(slash + 1))),
                () -> Errors.invalid(
                        "options.fencingShard",
                        "invalid shard name " + quote(shard),
                        "Use the form NAMESPACE/SHARD_ID."));
        that(
                shard.isEmpty() || options.getFencingScope().isEmpty(),
                () -> Errors.invalid(
                        "options.fencingShard",
                        "the fencing token has both an election scope and a shard",
                        "Specify only the one that the token belongs to."));
        that(
                options.getFencingToken() >= 0
                        && (options.getFencingScope().isEmpty() && shard.isEmpty()) == (options.getFencingToken() == 0),
                () -> Errors.invalid(
                        "options.fencingToken",
                        "fencing requires both a positive token and a scope or shard, but got token "
                                + options.getFencingToken() + " with "
                                + (shard.isEmpty()
                                        ? "scope " + quote(options.getFencingScope())
                                        : "shard " + quote(shard)),
                        "Specify an election's scope with its fencing token, or a shard with its holder's epoch, or"
                                + " omit both."));
    }

    public Check principal(String principal) {
        required("principal", principal, "Authenticate first.");
        return text("principal", principal, DomainLimits.PRINCIPAL_BYTES_MAX);
    }

    public Check requireTicket(MutationOptions options) {
        return required("options.changeTicket", options.getChangeTicket(), "Specify a change ticket.");
    }

    public Check requireReason(MutationOptions options) {
        return required("options.reason", options.getReason(), "Specify a reason for the change.");
    }

    public Check epoch(String field, long epoch) {
        return that(epoch >= 0, () -> Errors.negative(field, epoch));
    }

    /** Checks a lease's time to live, truncated to whole milliseconds. */
    public Check leaseTtl(String field, Duration value) {
        duration(field, value);
        long ms = value.getSeconds() * 1000 + value.getNanos() / 1_000_000;
        return that(
                !isClean() || (ms >= DomainLimits.LEASE_TTL_MS_MIN && ms <= DomainLimits.LEASE_TTL_MS_MAX),
                () -> durationOutOfRange(field, ms, DomainLimits.LEASE_TTL_MS_MIN, DomainLimits.LEASE_TTL_MS_MAX));
    }

    /** Checks a lease id that may be 0. */
    public Check lease(String field, long id) {
        return that(id >= 0, () -> Errors.negative(field, id));
    }

    static boolean isKnown(ProtocolMessageEnum value) {
        return !value.toString().equals("UNRECOGNIZED");
    }

    /** Fails with LIMIT_EXCEEDED if the text is longer than that in UTF-8 bytes. */
    private Check bytesAtMost(int max, String value, String field, String unit) {
        return isWithin(max, value) ? this : atMost(max, utf8Bytes(value), field, unit);
    }

    /**
     * Returns true if the text has at most this many UTF-8 bytes. A char takes at most three, so short texts are not
     * counted.
     */
    private static boolean isWithin(int bytesMax, String value) {
        return value.length() <= bytesMax / 3 || utf8Bytes(value) <= bytesMax;
    }

    private static int utf8Bytes(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) >= 0x80) {
                return value.getBytes(StandardCharsets.UTF_8).length;
            }
        }
        return value.length();
    }

    /** Returns true for 1–128 ASCII letters, digits or the given symbols. A regex would be noticeably slower. */
    private static boolean isIdentifier(String value, String allowedSymbols) {
        if (value.isEmpty() || value.length() > ID_LENGTH_MAX) {
            return false;
        }
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (!isAsciiLetterOrDigit(c) && allowedSymbols.indexOf(c) < 0) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAsciiLetterOrDigit(char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
    }

    private static boolean hasControl(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (Character.isISOControl(value.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLabelKey(String key) {
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            if (Character.isISOControl(c) || Character.isWhitespace(c) || LABEL_KEY_RESERVED.indexOf(c) >= 0) {
                return false;
            }
        }
        return !key.isEmpty();
    }

    /** Quotes an invalid value for an error message, shortening it if necessary. */
    public static String quote(String value) {
        int max = 64;
        String shortened = value.length() <= max ? value : value.substring(0, max) + "…";
        return "'" + shortened + "'";
    }

    /** Returns true if the text is a valid value for if_match or if_none_match. */
    private static boolean isCondition(String ifMatch) {
        return ifMatch.isEmpty() || ifMatch.equals("*") || ETAG.matcher(ifMatch).matches();
    }

    private static ErrorDetail missing(String field, String hint) {
        return Errors.invalid(field, field + " is missing", hint);
    }

    private static ErrorDetail durationOutOfRange(String field, long ms, long minMs, long maxMs) {
        return Errors.invalid(
                field,
                field + " is " + Quantities.formatMs(ms) + ", which is out of range",
                "Specify a duration from " + Quantities.formatMs(minMs) + " to " + Quantities.formatMs(maxMs) + ".");
    }

    private static String enumNames(ProtocolMessageEnum value) {
        return value.getDescriptorForType().getValues().stream()
                .filter(candidate -> candidate.getNumber() != 0)
                .map(EnumValueDescriptor::getName)
                .collect(Collectors.joining(", "));
    }
}
