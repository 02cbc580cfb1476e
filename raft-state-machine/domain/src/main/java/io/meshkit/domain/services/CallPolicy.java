package io.meshkit.domain.services;

import com.google.protobuf.Duration;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceTls;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Validates the TLS, timeout, retry and concurrency settings of a service record, and supplies their defaults. These
 * settings are sent to xDS clients (Envoy and gRPC), so only values that are valid in xDS are accepted.
 */
public final class CallPolicy {
    /** gRPC makes at most five attempts, including the first. */
    static final int RETRIES_MAX = 4;

    /** The default of both Envoy and gRPC. */
    private static final int CONCURRENT_CALLS_DEFAULT = 1_024;

    /** Envoy's default. */
    private static final int DERIVED_CONCURRENT_RETRIES_MIN = 3;

    /** Envoy's default. */
    private static final long CONNECT_TIMEOUT_DEFAULT_MS = 5_000;

    /** A TLS handshake with another continent must fit, or Envoy could never connect to a healthy peer there. */
    private static final long DERIVED_CONNECT_TIMEOUT_MS_MIN = 1_000;

    private static final long TIMEOUT_SECONDS_MAX = 86_400;
    private static final int NANOS_PER_MS = 1_000_000;
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9._-]{1,253}");
    private static final Pattern HOST_HEADER = Pattern.compile(HOST_NAME.pattern() + "(:[0-9]{1,5})?");
    /** Printable ASCII without spaces. */
    private static final Pattern ALT_NAME = Pattern.compile("[!-~]+");

    private static final Pattern ABSOLUTE_PATH = Pattern.compile("/\\P{Cntrl}+");

    /** The failures after which a peer has most likely not processed the call. */
    private static final List<String> RETRY_ON_DEFAULT = List.of("connect-failure", "refused-stream", "unavailable");

    /** The allowed retry conditions. gRPC supports the last five, and ignores the others. */
    private static final List<String> RETRY_CONDITIONS = List.of(
            "connect-failure",
            "refused-stream",
            "reset",
            "gateway-error",
            "5xx",
            "unavailable",
            "cancelled",
            "deadline-exceeded",
            "internal",
            "resource-exhausted");

    private CallPolicy() {}

    public static List<String> retryOn(Service service) {
        return service.getRetryOnCount() == 0 ? RETRY_ON_DEFAULT : service.getRetryOnList();
    }

    /** Returns the connect timeout. By default, each attempt gets an equal share of the call's timeout. */
    public static long connectTimeoutMs(Service service) {
        if (service.hasConnectTimeout()) {
            return toMillis(service.getConnectTimeout());
        }
        if (!service.hasTimeout() || service.getRetries() == 0) {
            return CONNECT_TIMEOUT_DEFAULT_MS;
        }
        return Math.clamp(
                toMillis(service.getTimeout()) / (service.getRetries() + 1),
                DERIVED_CONNECT_TIMEOUT_MS_MIN,
                CONNECT_TIMEOUT_DEFAULT_MS);
    }

    public static int maxConcurrentCalls(Service service) {
        return service.getMaxConcurrentCalls() > 0 ? service.getMaxConcurrentCalls() : CONCURRENT_CALLS_DEFAULT;
    }

    /** Returns the limit on retries. The default is generous, because all calls to a dead peer fail at once. */
    public static int maxConcurrentRetries(Service service) {
        return service.getMaxConcurrentRetries() > 0
                ? service.getMaxConcurrentRetries()
                : Math.max(DERIVED_CONCURRENT_RETRIES_MIN, maxConcurrentCalls(service) / 4);
    }

    private static long toMillis(Duration duration) {
        return duration.getSeconds() * 1_000 + duration.getNanos() / NANOS_PER_MS;
    }

    static void check(Service service, Check check) {
        check.that(
                        !service.hasTimeout() || isValidTimeout(service.getTimeout()),
                        () -> Errors.invalid(
                                "service.timeout",
                                "the timeout is out of range",
                                "Specify 1 ms to 1 day, or omit it for no limit."))
                .that(
                        service.getRetries() >= 0 && service.getRetries() <= RETRIES_MAX,
                        () -> Errors.outOfRange("service.retries", service.getRetries(), 0, RETRIES_MAX))
                .that(
                        service.getRetryOnCount() == 0 || service.getRetries() > 0,
                        () -> retriesDisabled("service.retryOn"))
                .each(
                        "service.retryOn",
                        service.getRetryOnCount(),
                        i -> check.that(
                                RETRY_CONDITIONS.contains(service.getRetryOn(i)),
                                () -> Errors.unknownValue(
                                        "service.retryOn[" + i + "]",
                                        "retry condition",
                                        service.getRetryOn(i),
                                        RETRY_CONDITIONS)))
                .that(
                        !service.getTransport().equals("tcp") || !(service.hasTimeout() || service.getRetries() > 0),
                        () -> Errors.invalid(
                                "service.transport",
                                "a tcp service does not support call timeouts or retries",
                                "Omit the timeout and the retries."))
                .that(
                        !service.getTransport().equals("http") || !service.hasTls(),
                        () -> Errors.invalid(
                                "service.tls",
                                "TLS settings cannot be used with the transport http",
                                "Use the transport https, or omit the TLS settings."));
        checkTls(service.getTls(), check);
        checkLimits(service, check);
        checkHostHeader(service, check);
    }

    private static void checkLimits(Service service, Check check) {
        check.that(
                        !service.hasConnectTimeout() || isValidTimeout(service.getConnectTimeout()),
                        () -> Errors.invalid(
                                "service.connectTimeout",
                                "the connect timeout is out of range",
                                "Specify 1 ms to 1 day, or omit it for the default."))
                .that(
                        service.getMaxConcurrentCalls() >= 0,
                        () -> Errors.negative("service.maxConcurrentCalls", service.getMaxConcurrentCalls()))
                .that(
                        service.getMaxConcurrentRetries() >= 0,
                        () -> Errors.negative("service.maxConcurrentRetries", service.getMaxConcurrentRetries()))
                .that(
                        service.getMaxConcurrentRetries() == 0 || service.getRetries() > 0,
                        () -> retriesDisabled("service.maxConcurrentRetries"));
    }

    private static void checkHostHeader(Service service, Check check) {
        String host = service.getHostHeader();
        check.that(
                        host.isEmpty() || HOST_HEADER.matcher(host).matches(),
                        () -> Errors.invalid(
                                "service.hostHeader",
                                "invalid Host header " + Check.quote(host),
                                "Specify a host name with an optional port, such as api.example.org:8443."))
                .that(
                        host.isEmpty() || !service.getTransport().equals("tcp"),
                        () -> Errors.invalid(
                                "service.hostHeader", "a tcp service has no Host header", "Omit the Host header."));
    }

    private static boolean isValidTimeout(Duration timeout) {
        long seconds = timeout.getSeconds();
        int nanos = timeout.getNanos();
        return seconds >= 0
                && nanos >= (seconds == 0 ? NANOS_PER_MS : 0)
                && nanos < 1_000 * NANOS_PER_MS
                && (seconds < TIMEOUT_SECONDS_MAX || (seconds == TIMEOUT_SECONDS_MAX && nanos == 0));
    }

    private static void checkTls(ServiceTls tls, Check check) {
        check.that(
                        tls.getServerName().isEmpty()
                                || HOST_NAME.matcher(tls.getServerName()).matches(),
                        () -> Errors.invalid(
                                "service.tls.serverName",
                                "invalid TLS server name " + Check.quote(tls.getServerName()),
                                "Specify a host name, such as orders.example.org."))
                .texts("service.tls.subjectAltNames", tls.getSubjectAltNamesList())
                .each(
                        "service.tls.subjectAltNames",
                        tls.getSubjectAltNamesCount(),
                        i -> check.that(
                                ALT_NAME.matcher(tls.getSubjectAltNames(i)).matches(),
                                () -> Errors.invalid(
                                        "service.tls.subjectAltNames[" + i + "]",
                                        "invalid subject alternative name " + Check.quote(tls.getSubjectAltNames(i)),
                                        "Specify a DNS name such as orders.example.org, or a URI such as a"
                                                + " SPIFFE ID.")))
                .text("service.tls.caFile", tls.getCaFile())
                .that(
                        tls.getCaFile().isEmpty()
                                || ABSOLUTE_PATH.matcher(tls.getCaFile()).matches(),
                        () -> Errors.invalid(
                                "service.tls.caFile",
                                "the CA file " + Check.quote(tls.getCaFile()) + " is not an absolute path",
                                "Specify a path such as /etc/ssl/certs/ca-certificates.crt, or omit it to use the"
                                        + " registry's CA."))
                .that(
                        tls.getCaFile().isEmpty()
                                || !tls.getServerName().isEmpty()
                                || tls.getSubjectAltNamesCount() > 0,
                        () -> Errors.invalid(
                                "service.tls.serverName",
                                "a CA file is set without a name to verify, so any certificate from its CAs would be"
                                        + " accepted",
                                "Set serverName or subjectAltNames."));
    }

    private static ErrorDetail retriesDisabled(String field) {
        return Errors.invalid(
                field,
                field + " is set, but the service has no retries",
                "Set retries to a value from 1 to " + RETRIES_MAX + ".");
    }
}
