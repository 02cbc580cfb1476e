package io.omnirelay.transport.policy;

import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.policy.PolicyDocument.Deviation;
import io.omnirelay.transport.policy.PolicyDocument.Narrowing;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Validates a transport policy document, in which an operator restricts the transports and encodings of endpoints or
 * their categories ({@link Narrowing}), or temporarily allows more (a policy "exception", {@link Deviation}). It checks
 * that all names exist, that no category is widened beyond its defaults, and that each exception is complete and has a
 * valid expiry. {@code Category.exceptions()} says whether a category permits exceptions at all. Problems are collected
 * as findings. Not thread-safe.
 */
final class PolicyValidator {
    /** The maximum lifetime of an exception. */
    static final Duration EXCEPTION_LIFETIME_MAX = Duration.ofDays(366);

    /** The maximum length of each list in a document. */
    static final int ENTRIES_MAX = 256;

    private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

    private final Categories categories;
    private final Set<String> endpoints;
    private final @Nullable Severity unknownEndpointSeverity;
    private final Instant now;
    final List<PolicyFinding> findings = new ArrayList<>();

    /** A validated exception, with its names and expiry parsed. */
    record ValidException(
            Deviation deviation, Set<PolicyTransport> transports, Set<Encoding> encodings, Instant expires) {
        boolean covers(String endpoint, String category) {
            return deviation.endpoint().isEmpty()
                    ? deviation.category().equals(category)
                    : deviation.endpoint().equals(endpoint);
        }
    }

    /**
     * Creates a validator. An unknown endpoint name is reported with the given severity, or ignored if that is null.
     */
    PolicyValidator(
            Categories categories, Set<String> endpoints, @Nullable Severity unknownEndpointSeverity, Instant now) {
        this.categories = categories;
        this.endpoints = new TreeSet<>(endpoints);
        this.unknownEndpointSeverity = unknownEndpointSeverity;
        this.now = now;
    }

    /** Reports each list that is too long, and returns false if there is one. */
    boolean checkListSizes(PolicyDocument document) {
        // Uses & and not &&, so that every list is checked and reported.
        return checkListSizes("categories", document.categories())
                & checkListSizes("endpoints", document.endpoints())
                & checkListSizes("exceptions", document.exceptions());
    }

    private boolean checkListSizes(String listName, List<?> entries) {
        if (entries.size() <= ENTRIES_MAX) {
            return true;
        }
        findings.add(PolicyErrors.error(
                "too-many",
                listName,
                "the list has " + entries.size() + " entries, but at most " + ENTRIES_MAX + " are allowed",
                "Merge or remove some entries."));
        return false;
    }

    void checkNarrowings(PolicyDocument document) {
        for (Narrowing narrowing : document.categories()) {
            Optional<Category> category = findCategory(narrowing.name(), narrowing.name());
            Set<PolicyTransport> transports = parseTransports(narrowing.name(), narrowing.transports());
            Set<Encoding> encodings = parseEncodings(narrowing.name(), narrowing.encodings());
            category.ifPresent(knownCategory -> checkNotWidened(knownCategory, transports, encodings));
        }
        for (Narrowing narrowing : document.endpoints()) {
            checkEndpoint(narrowing.name(), narrowing.name());
            parseTransports(narrowing.name(), narrowing.transports());
            parseEncodings(narrowing.name(), narrowing.encodings());
        }
    }

    private void checkNotWidened(Category category, Set<PolicyTransport> transports, Set<Encoding> encodings) {
        List<String> disallowedLabels = new ArrayList<>();
        transports.stream()
                .filter(transport -> !category.transports().contains(transport))
                .forEach(transport -> disallowedLabels.add(transport.label()));
        encodings.stream()
                .filter(encoding -> !category.encodings().contains(encoding))
                .forEach(encoding -> disallowedLabels.add(encoding.label()));
        if (!disallowedLabels.isEmpty()) {
            findings.add(PolicyErrors.error(
                    "widens-default",
                    category.name(),
                    "the policy can only restrict this category of endpoints, and its defaults do not allow "
                            + String.join(", ", disallowedLabels),
                    category.exceptions()
                            ? "Remove these values, and add an exception with an approver and an expiry time instead."
                            : "Remove these values."));
        }
    }

    /** Validates the exceptions, and returns those that are valid and unexpired. */
    List<ValidException> validateExceptions(PolicyDocument document) {
        List<ValidException> validExceptions = new ArrayList<>();
        for (int i = 0; i < document.exceptions().size(); i++) {
            validateException("exceptions[" + i + "]", document.exceptions().get(i))
                    .ifPresent(validExceptions::add);
        }
        return validExceptions;
    }

    private Optional<ValidException> validateException(String subject, Deviation deviation) {
        int errorsBefore = errorCount();
        checkTarget(subject, deviation);
        if (deviation.approvedBy().isBlank()) {
            findings.add(PolicyErrors.error(
                    "exception-incomplete",
                    subject,
                    "approvedBy is missing",
                    "Specify the person who approved the exception."));
        }
        if (deviation.reason().isBlank()) {
            findings.add(PolicyErrors.error(
                    "exception-incomplete", subject, "reason is missing", "Specify why the exception is needed."));
        }
        if (deviation.transports().isEmpty() && deviation.encodings().isEmpty()) {
            findings.add(PolicyErrors.error(
                    "exception-incomplete",
                    subject,
                    "the exception lists no transports and no encodings",
                    "Specify transports, encodings or both."));
        }
        Set<PolicyTransport> transports = parseTransports(subject, deviation.transports());
        Set<Encoding> encodings = parseEncodings(subject, deviation.encodings());
        Optional<Instant> expires = parseAndCheckExpiry(subject, deviation);
        return errorCount() == errorsBefore && expires.isPresent()
                ? Optional.of(new ValidException(deviation, transports, encodings, expires.get()))
                : Optional.empty();
    }

    private int errorCount() {
        return (int) findings.stream()
                .filter(finding -> finding.severity() == Severity.ERROR)
                .count();
    }

    private void checkTarget(String subject, Deviation deviation) {
        if (deviation.endpoint().isEmpty() == deviation.category().isEmpty()) {
            findings.add(PolicyErrors.error(
                    "exception-incomplete",
                    subject,
                    deviation.endpoint().isEmpty()
                            ? "the exception has neither an endpoint nor a category"
                            : "the exception for " + deviation.endpoint() + " also has a category",
                    "Specify either endpoint or category, but not both."));
        } else if (deviation.endpoint().isEmpty()) {
            findCategory(subject, deviation.category())
                    .filter(category -> !category.exceptions())
                    .ifPresent(category -> findings.add(PolicyErrors.error(
                            "exception-forbidden",
                            subject,
                            "category " + category.name() + " does not allow exceptions",
                            "Remove the exception.")));
        } else {
            checkEndpoint(subject, deviation.endpoint());
        }
    }

    private Optional<Instant> parseAndCheckExpiry(String subject, Deviation deviation) {
        Instant expires;
        try {
            expires = OffsetDateTime.parse(deviation.expires()).toInstant();
        } catch (DateTimeParseException e) {
            findings.add(PolicyErrors.error(
                    "exception-incomplete",
                    subject,
                    deviation.expires().isBlank()
                            ? "expires is missing"
                            : "expires is not a valid time: " + deviation.expires(),
                    "Specify an RFC 3339 time, such as 2027-01-31T00:00:00Z."));
            return Optional.empty();
        }
        if (!expires.isAfter(now)) {
            findings.add(PolicyErrors.error(
                    "exception-expired",
                    subject,
                    "the exception for " + deviation.target() + " expired at " + deviation.expires(),
                    "Remove it, or have " + deviation.approvedBy() + " approve a new expiry time."));
        } else if (expires.isAfter(now.plus(EXCEPTION_LIFETIME_MAX))) {
            findings.add(PolicyErrors.error(
                    "exception-too-long",
                    subject,
                    "the exception expires more than " + EXCEPTION_LIFETIME_MAX.toDays() + " days from now",
                    "Choose an earlier expiry time."));
        } else if (expires.isBefore(now.plus(EXPIRY_WARNING))) {
            findings.add(new PolicyFinding(
                    Severity.WARNING,
                    "exception-expires-soon",
                    subject,
                    "the exception for " + deviation.target() + " expires at " + deviation.expires(),
                    "Extend it, or calls that depend on it will be refused after that time."));
        }
        return Optional.of(expires);
    }

    /** Returns the whole days until expiry, rounded down; empty if the time cannot be parsed. */
    Optional<Long> daysLeft(Deviation deviation) {
        try {
            return Optional.of(Math.floorDiv(
                    Duration.between(
                                    now,
                                    OffsetDateTime.parse(deviation.expires()).toInstant())
                            .toSeconds(),
                    86_400L));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private Optional<Category> findCategory(String subject, String name) {
        Optional<Category> category = categories.find(name);
        if (category.isEmpty()) {
            reportUnknown(Severity.ERROR, "category", subject, name, categories.names());
        }
        return category;
    }

    private void checkEndpoint(String subject, String name) {
        if (unknownEndpointSeverity != null && !endpoints.contains(name)) {
            reportUnknown(unknownEndpointSeverity, "endpoint", subject, name, endpoints);
        }
    }

    Set<PolicyTransport> parseTransports(String subject, List<String> names) {
        Set<PolicyTransport> parsedTransports = EnumSet.noneOf(PolicyTransport.class);
        for (String name : names) {
            PolicyTransport.named(name)
                    .ifPresentOrElse(
                            parsedTransports::add,
                            () -> reportUnknown(Severity.ERROR, "transport", subject, name, PolicyTransport.labels()));
        }
        return parsedTransports;
    }

    Set<Encoding> parseEncodings(String subject, List<String> names) {
        List<String> labels =
                Arrays.stream(Encoding.values()).map(Encoding::label).toList();
        Set<Encoding> parsedEncodings = EnumSet.noneOf(Encoding.class);
        for (String name : names) {
            int index = labels.indexOf(name);
            if (index < 0) {
                reportUnknown(Severity.ERROR, "encoding", subject, name, labels);
            } else {
                parsedEncodings.add(Encoding.values()[index]);
            }
        }
        return parsedEncodings;
    }

    private void reportUnknown(
            Severity severity, String kind, String subject, String name, Collection<String> knownNames) {
        findings.add(new PolicyFinding(
                severity,
                "unknown-" + kind,
                subject,
                "no such " + kind + ": " + (name.length() > 64 ? name.substring(0, 64) + "…" : name),
                PolicyErrors.suggest(name, knownNames)));
    }
}
