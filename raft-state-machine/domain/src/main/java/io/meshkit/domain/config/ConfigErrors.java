package io.meshkit.domain.config;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;

/** The errors of requests for config documents. */
final class ConfigErrors {
    private ConfigErrors() {}

    // The content of a document

    static ErrorDetail tooManyValues(String field, Struct document) {
        return Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                field,
                "the structured document takes " + Quantities.formatBytes(document.getSerializedSize())
                        + " when encoded, but at most " + Quantities.formatBytes(DomainLimits.CONFIG_ENCODED_BYTES_MAX)
                        + " are allowed",
                "Store it as a text document, or split it into several documents.");
    }

    static ErrorDetail unknownFormat() {
        return Errors.invalid(
                "text.format", "the format of the text document is unknown", "Use TEXT, YAML, JSON or PROPERTIES.");
    }

    static ErrorDetail tooLarge(String field, long bytes, String unit) {
        return Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                field,
                "the document has " + bytes + " " + unit + ", but at most " + DomainLimits.CONFIG_BYTES_MAX + " ("
                        + (DomainLimits.CONFIG_BYTES_MAX >> 10) + " KiB) are allowed",
                "Split it into several documents.");
    }

    static ErrorDetail nonFiniteNumber(String field, Value value) {
        return Errors.invalid(
                field,
                field + " contains the number " + value.getNumberValue() + ", which JSON cannot represent",
                "Use a finite number or a string.");
    }

    static ErrorDetail valueNotSet(String field) {
        return Errors.invalid(
                field, field + " contains an entry that has no value", "Set a value, or use an explicit null.");
    }

    static ErrorDetail tooDeep(String field) {
        return Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                field,
                field + " is more than " + DomainLimits.CONFIG_DEPTH_MAX + " levels deep",
                "Reduce the nesting of objects and arrays.");
    }

    // Requests

    static ErrorDetail patchMissing() {
        return Errors.invalid("patch", "the patch is missing", "Send a JSON object.");
    }

    static ErrorDetail documentOrTextRequired() {
        return Errors.invalid(
                "document",
                "exactly one of document and text is required",
                "Set either document to a JSON object, or text to a format and its content.");
    }

    static ErrorDetail systemDocumentAsText(String name) {
        return Errors.invalid(
                "text",
                "config " + name + " cannot be a text document, because it configures the registry itself",
                "Store it as a structured document, with --format structured.");
    }

    static ErrorDetail patchOfText(String name) {
        return Errors.of(
                ErrorCode.PRECONDITION_FAILED,
                "config " + name + " is a text document, which cannot be patched",
                "Replace it with PutConfig, 'omnirelay mesh config put' or 'omnirelay mesh config edit'.");
    }

    static ErrorDetail versionNotFound(String name, long revision) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "config " + name + " has no version at revision " + revision + ", or that version is no longer kept",
                "To list the revisions, run: omnirelay mesh config history " + name);
    }
}
