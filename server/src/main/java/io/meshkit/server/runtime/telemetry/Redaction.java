package io.meshkit.server.runtime.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import com.google.protobuf.MessageLiteOrBuilder;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.json.ProtoJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * Removes record contents, which may be confidential, from log events before they are written.
 *
 * <p>A protobuf message is replaced with the name of its type. An exception keeps its type and stack trace, but keeps
 * its message only if it is of a kind that does not quote its input. Parsers and most other libraries do quote it, and
 * so do the registry's validation errors, which are meant for the caller.
 */
public final class Redaction {
    private static final String REDACTED = "(message redacted)";

    /** The codes of the registry's errors whose messages may quote the caller's input. */
    private static final Set<ErrorCode> QUOTING_CODES = Set.of(
            ErrorCode.INVALID_REQUEST,
            ErrorCode.ALREADY_EXISTS,
            ErrorCode.PRECONDITION_FAILED,
            ErrorCode.LIMIT_EXCEEDED);

    /** Exception types whose messages are safe, because they name only files, addresses and variables. */
    private static final List<Class<?>> SAFE_TYPES = List.of(
            IOException.class,
            UncheckedIOException.class,
            GeneralSecurityException.class,
            VirtualMachineError.class,
            LinkageError.class,
            NullPointerException.class,
            ClassCastException.class);

    private static final String JSON_PARSER_PACKAGE = ProtoJson.class.getPackageName();

    /**
     * Prefixes of the classes whose exceptions are safe, because that code only names records or handles them as raw
     * bytes.
     */
    private static final List<String> SAFE_PACKAGES = List.of(
            "io.meshkit.server.",
            "io.meshkit.domain.",
            "io.meshkit.raft.",
            "io.meshkit.storage.",
            "io.omnirelay.",
            "io.grpc.",
            "io.netty.",
            "org.apache.ratis.",
            "org.rocksdb.",
            // Only protobuf's binary parser creates exceptions in this class, and it does not quote its input.
            "com.google.protobuf.InvalidProtocolBufferException",
            "java.nio.",
            "java.util.concurrent.",
            "sun.nio.",
            "sun.security.");

    private final Set<Throwable> visitedFailures = Collections.newSetFromMap(new IdentityHashMap<>());
    /**
     * The messages that were removed. Other texts may repeat them; for example, a wrapping exception repeats its
     * cause's.
     */
    private final List<String> removedMessages = new ArrayList<>();

    private Redaction() {}

    /** Returns a redacted description of a failure, for a log line without a stack trace. */
    public static String describe(Throwable failure) {
        Throwable redactedFailure = new Redaction().redact(failure);
        return redactedFailure instanceof RedactedException
                ? String.valueOf(redactedFailure.getMessage())
                : redactedFailure.toString();
    }

    /** Returns the event itself if there is nothing to remove, and otherwise a copy. */
    public static ILoggingEvent redactEvent(ILoggingEvent event) {
        return new Redaction().redact(event);
    }

    private ILoggingEvent redact(ILoggingEvent event) {
        Throwable thrown =
                event.getThrowableProxy() instanceof ThrowableProxy proxy ? redact(proxy.getThrowable()) : null;
        Object[] arguments = event.getArgumentArray() == null ? new Object[0] : event.getArgumentArray();
        Object[] safeArguments = Stream.of(arguments).map(this::redactArgument).toArray();
        List<KeyValuePair> pairs = event.getKeyValuePairs() == null ? List.of() : event.getKeyValuePairs();
        List<KeyValuePair> safePairs = pairs.stream()
                .map(pair -> new KeyValuePair(pair.key, redactArgument(pair.value)))
                .toList();
        if (removedMessages.isEmpty() && Arrays.equals(arguments, safeArguments) && pairs.equals(safePairs)) {
            return event;
        }
        LoggingEvent copy = new LoggingEvent();
        copy.setInstant(event.getInstant());
        copy.setLoggerName(event.getLoggerName());
        copy.setLevel(event.getLevel());
        copy.setThreadName(event.getThreadName());
        copy.setMDCPropertyMap(event.getMDCPropertyMap());
        copy.setMessage(containsRemovedMessage(event.getMessage()) ? REDACTED : event.getMessage());
        copy.setArgumentArray(safeArguments);
        copy.setKeyValuePairs(safePairs);
        if (thrown != null) {
            copy.setThrowableProxy(new ThrowableProxy(thrown));
        }
        return copy;
    }

    private @Nullable Object redactArgument(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case MessageLiteOrBuilder message -> "(" + message.getClass().getSimpleName() + ")";
            case Throwable failure -> describe(failure);
            case String text when containsRemovedMessage(text) -> REDACTED;
            case Collection<?> container when containsProtobuf(container) -> "(" + container.size() + " messages)";
            case Map<?, ?> container when containsProtobuf(container.values()) -> "(" + container.size() + " messages)";
            default -> value;
        };
    }

    private static boolean containsProtobuf(Collection<?> values) {
        return values.stream().anyMatch(MessageLiteOrBuilder.class::isInstance);
    }

    /** Returns the failure itself if neither it nor its causes have a message to remove. */
    private Throwable redact(Throwable failure) {
        if (!visitedFailures.add(failure)) {
            return new RedactedException(failure.getClass().getName() + " (as above)", null, new StackTraceElement[0]);
        }
        int removedBefore = removedMessages.size();
        Throwable cause = failure.getCause() == null ? null : redact(failure.getCause());
        List<Throwable> suppressed =
                Stream.of(failure.getSuppressed()).map(this::redact).toList();
        String message = failure.getMessage();
        String text = failure.toString();
        if (message != null && !message.isEmpty() && (mayQuoteInput(failure) || containsRemovedMessage(text))) {
            removedMessages.add(
                    failure instanceof RegistryException registryError
                            ? registryError.detail().getMessage()
                            : message);
            String code = failure instanceof RegistryException registryError ? registryError.code() + " " : "";
            text = failure.getClass().getName() + ": " + code + REDACTED;
        }
        if (removedMessages.size() == removedBefore) {
            return failure;
        }
        RedactedException replacement = new RedactedException(text, cause, failure.getStackTrace());
        suppressed.forEach(replacement::addSuppressed);
        return replacement;
    }

    private boolean containsRemovedMessage(@Nullable String text) {
        return text != null && removedMessages.stream().anyMatch(text::contains);
    }

    private static boolean mayQuoteInput(Throwable failure) {
        if (failure instanceof RegistryException registryError) {
            return QUOTING_CODES.contains(registryError.code());
        }
        StackTraceElement[] trace = failure.getStackTrace();
        String thrower = trace.length == 0 ? failure.getClass().getName() : trace[0].getClassName();
        // Only the JDK's own types count, because the exceptions of many parsers extend IOException.
        boolean safeType = failure.getClass().getName().startsWith("java")
                && SAFE_TYPES.stream().anyMatch(type -> type.isInstance(failure));
        return thrower.startsWith(JSON_PARSER_PACKAGE)
                || !(safeType || SAFE_PACKAGES.stream().anyMatch(thrower::startsWith));
    }

    /** The redacted replacement of an exception. Its message begins with the type of the original. */
    private static final class RedactedException extends Exception {
        private static final long serialVersionUID = 1L;

        RedactedException(String text, @Nullable Throwable cause, StackTraceElement[] trace) {
            super(text, cause);
            setStackTrace(trace);
        }
    }
}
