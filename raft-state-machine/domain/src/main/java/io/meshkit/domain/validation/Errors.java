package io.meshkit.domain.validation;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.ProtocolMessageEnum;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Factory methods for the errors that handlers and queries return to clients. Each has a code, a message that says what
 * is wrong, and a hint that says what to do. Errors that are specific to one package are in its own class, such as
 * {@code ShardErrors}.
 */
public final class Errors {
    static final String ID_HINT =
            "Use 1 to 128 letters, digits, dots, underscores or hyphens, starting with a letter or digit.";

    private Errors() {}

    public static ErrorDetail of(ErrorCode code, String message, String hint) {
        return RegistryException.detail(code, message, hint).build();
    }

    /** Returns an error about one field of the request, named as in JSON. */
    public static ErrorDetail ofField(ErrorCode code, String field, String message, String hint) {
        return RegistryException.detail(code, message, hint).setField(field).build();
    }

    public static ErrorDetail invalid(String field, String message, String hint) {
        return ofField(ErrorCode.INVALID_REQUEST, field, message, hint);
    }

    public static ErrorDetail notFound(String kind, String name) {
        return of(
                ErrorCode.NOT_FOUND,
                kind + " " + name + " does not exist",
                "List the " + plural(kind) + " to see which exist.");
    }

    public static String plural(String kind) {
        return kind.endsWith("y") ? kind.substring(0, kind.length() - 1) + "ies" : kind + "s";
    }

    /** Returns the error for a request that refers to a record that does not exist. */
    public static ErrorDetail missingReference(String field, String kind, String name, String hint) {
        return ofField(ErrorCode.PRECONDITION_FAILED, field, kind + " " + name + " does not exist", hint);
    }

    /** Returns an ALREADY_EXISTS error that carries the revision of the existing record's last change. */
    public static ErrorDetail alreadyExists(String kind, String name, long currentValue, String hint) {
        return RegistryException.detail(ErrorCode.ALREADY_EXISTS, kind + " " + name + " already exists", hint)
                .setCurrentRevision(currentValue)
                .build();
    }

    public static ErrorDetail precondition(String message, String hint) {
        return of(ErrorCode.PRECONDITION_FAILED, message, hint);
    }

    /** Returns a LEASE_EXPIRED error with the message "lease 5 has ended: " followed by the description. */
    public static ErrorDetail leaseExpired(long lease, String description) {
        return of(
                ErrorCode.LEASE_EXPIRED,
                "lease " + lease + " has ended: " + description,
                "The lease expired, or another process replaced it. Register or campaign again to get a new one.");
    }

    /** Returns the error for a fencing token or epoch that differs from the current one. */
    public static ErrorDetail staleFence(String description, long expected, long currentValue) {
        return of(
                ErrorCode.STALE_FENCING_TOKEN,
                description + " is " + currentValue + ", but the request expected " + expected,
                "Read the current state, and retry if the change is still needed.");
    }

    // Invalid values in any request

    public static ErrorDetail outOfRange(String field, long value, long min, long max) {
        return invalid(
                field,
                field + " is " + value + ", which is out of range",
                "Specify a value from " + min + " to " + max + ".");
    }

    public static ErrorDetail outOfRangeOrUnset(String field, long value, long max) {
        return invalid(
                field,
                field + " is " + value + ", which is out of range",
                "Specify a value from 1 to " + max + ", or omit it for the default.");
    }

    public static ErrorDetail negative(String field, long value) {
        return invalid(field, field + " is " + value + ", but must not be negative", "Specify 0 or a positive value.");
    }

    public static ErrorDetail notPositive(String field, long value) {
        return invalid(field, field + " is " + value + ", but must be positive", "Specify a value of at least 1.");
    }

    public static ErrorDetail emptyList(String field) {
        return invalid(field, "the list of " + field + " is empty", "Specify at least one entry.");
    }

    public static ErrorDetail duplicate(String field, String noun, String value) {
        return invalid(
                field,
                noun + " " + Check.quote(value) + " appears more than once",
                "Specify each " + noun + " only once.");
    }

    public static ErrorDetail unknownValue(String field, String noun, String value, Collection<String> allowed) {
        return invalid(
                field, "unknown " + noun + " " + Check.quote(value), "Use one of: " + String.join(", ", allowed) + ".");
    }

    public static ErrorDetail reversedRevisions(String field, long from, long to) {
        return invalid(
                field,
                "the start revision " + from + " is after the end revision " + to,
                "Specify a start that is not after the end.");
    }

    public static ErrorDetail invalidGeneratedHash(String field, ByteString hash) {
        return invalid(
                field,
                field + " has " + hash.size() + " bytes, which is not the size of a SHA-256 hash",
                "The node that receives the request sets this field. Report this error as a bug.");
    }

    // The fields and options that Check validates

    static ErrorDetail tooLarge(String field, long value, String unit, long max) {
        return ofField(
                ErrorCode.LIMIT_EXCEEDED,
                field,
                field + " has " + value + " " + unit + ", but at most " + max + " are allowed",
                "Use at most " + max + " " + unit + ".");
    }

    static ErrorDetail invalidId(String field, String value) {
        return invalid(field, field + " is not a valid id: " + Check.quote(value), ID_HINT);
    }

    static ErrorDetail missing(String field, String hint) {
        return invalid(field, field + " is missing", hint);
    }

    static ErrorDetail controlCharacter(String field) {
        return invalid(field, field + " contains a control character", "Use only printable characters.");
    }

    static ErrorDetail invalidAddress(String field, String address) {
        return invalid(
                field + ".address",
                "invalid address " + Check.quote(address),
                "Use the form HOST:PORT, such as peer-1.example:8443.");
    }

    static ErrorDetail numberOutOfRange(String field, double value, double min, double max) {
        return invalid(
                field,
                field + " is " + value + ", which is out of range",
                "Specify a finite number "
                        + (max == Double.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max) + ".");
    }

    static ErrorDetail invalidDuration(String field, boolean isNegative) {
        return invalid(
                field,
                field + (isNegative ? " is negative" : " is not a valid duration"),
                "Specify a duration such as 5s.");
    }

    static ErrorDetail durationOutOfRange(String field, long ms, long minMs, long maxMs) {
        return invalid(
                field,
                field + " is " + Quantities.formatMs(ms) + ", which is out of range",
                "Specify a duration from " + Quantities.formatMs(minMs) + " to " + Quantities.formatMs(maxMs) + ".");
    }

    static ErrorDetail missingEnumValue(String field, ProtocolMessageEnum value) {
        return invalid(
                field,
                field + (Check.isKnown(value) ? " is missing" : " has an unknown value"),
                "Use one of: " + enumNames(value) + ".");
    }

    static ErrorDetail unknownEnumValue(String field, ProtocolMessageEnum value) {
        return invalid(field, field + " has an unknown value", "Omit it, or use one of: " + enumNames(value) + ".");
    }

    static ErrorDetail invalidLabelKey(String field, String key) {
        return invalid(
                field,
                "invalid label or annotation key " + Check.quote(key),
                "Use a non-empty key without whitespace or any of the characters '" + Check.LABEL_KEY_RESERVED + "'.");
    }

    static ErrorDetail invalidRequestId(MutationOptions options) {
        return invalid(
                "options.requestId",
                "invalid request id " + Check.quote(options.getRequestId()),
                "Use 1 to 128 letters, digits, dots, underscores, colons or hyphens.");
    }

    static ErrorDetail invalidIfMatch(MutationOptions options) {
        return invalid(
                "options.ifMatch",
                "invalid etag " + Check.quote(options.getIfMatch()),
                "Specify the record's etag with its quotes, such as \"42\", or * for any version.");
    }

    static ErrorDetail invalidIfNoneMatch(MutationOptions options) {
        return invalid(
                "options.ifNoneMatch",
                "invalid etag " + Check.quote(options.getIfNoneMatch()),
                "Specify an etag with its quotes, or * to create the record only if it does not exist.");
    }

    static ErrorDetail approvalRequestedAndUsed() {
        return invalid(
                "options.requestApproval",
                "a mutation cannot both request an approval and use one",
                "First set only requestApproval. Once the request is approved, set only approvalId.");
    }

    static ErrorDetail invalidFencingShard(String shard) {
        return invalid(
                "options.fencingShard", "invalid shard name " + Check.quote(shard), "Use the form NAMESPACE/SHARD_ID.");
    }

    static ErrorDetail twoFencingSources() {
        return invalid(
                "options.fencingShard",
                "the fencing token has both an election scope and a shard",
                "Specify only the one that the token belongs to.");
    }

    static ErrorDetail invalidFencingToken(MutationOptions options, String shard) {
        return invalid(
                "options.fencingToken",
                "fencing requires both a positive token and a scope or shard, but got token "
                        + options.getFencingToken() + " with "
                        + (shard.isEmpty()
                                ? "scope " + Check.quote(options.getFencingScope())
                                : "shard " + Check.quote(shard)),
                "Specify an election's scope with its fencing token, or a shard with its holder's epoch,"
                        + " or omit both.");
    }

    // Partial updates

    static ErrorDetail emptyUpdateMask(String record, List<String> allowedPaths) {
        return invalid(
                "updateMask",
                "the update mask is empty",
                "Specify the fields of the " + record + " to change: " + String.join(", ", allowedPaths) + ".");
    }

    static ErrorDetail fieldNotUpdatable(String path, String record, List<String> allowedPaths) {
        return invalid(
                "updateMask",
                "the field " + Check.quote(path) + " of a " + record + " cannot be updated",
                "Use one of: " + String.join(", ", allowedPaths) + ".");
    }

    static ErrorDetail pathNotMergeable(String path, Descriptor record, List<String> allowedFields) {
        return invalid(
                "mergePaths",
                "the path " + Check.quote(path) + " of a " + record.getName().toLowerCase(Locale.ROOT)
                        + " cannot be merged",
                "Specify a path inside one of these fields: " + String.join(", ", allowedFields) + ".");
    }

    // Labels

    static ErrorDetail invalidSelectorTerm(String field, String text) {
        return invalid(
                field,
                "invalid label selector term " + Check.quote(text),
                "Use key=value, key!=value, key, !key, key in (a,b) or key notin (a,b), and separate"
                        + " terms with commas.");
    }

    static ErrorDetail selectorTermWithoutValues(String field, String text) {
        return invalid(
                field,
                "the label selector term " + Check.quote(text) + " has no values",
                "List at least one value in the parentheses.");
    }

    static ErrorDetail labelSetAndRemoved(String removeField, String key) {
        return invalid(
                removeField,
                "label " + Check.quote(key) + " is both set and removed",
                "Either set the label or remove it.");
    }

    private static String enumNames(ProtocolMessageEnum value) {
        return value.getDescriptorForType().getValues().stream()
                .filter(candidate -> candidate.getNumber() != 0)
                .map(EnumValueDescriptor::getName)
                .collect(Collectors.joining(", "));
    }
}
