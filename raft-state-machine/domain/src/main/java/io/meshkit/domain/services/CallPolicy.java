package io.meshkit.domain.services;

import com.google.protobuf.Duration;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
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
        check.that(!service.hasTimeout() || isValidTimeout(service.getTimeout()), ServiceErrors::invalidTimeout)
                .that(
                        service.getRetries() >= 0 && service.getRetries() <= RETRIES_MAX,
                        () -> Errors.outOfRange("service.retries", service.getRetries(), 0, RETRIES_MAX))
                .that(
                        service.getRetryOnCount() == 0 || service.getRetries() > 0,
                        () -> ServiceErrors.retriesDisabled("service.retryOn"))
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
                        ServiceErrors::callPolicyForTcp)
                .that(!service.getTransport().equals("http") || !service.hasTls(), ServiceErrors::tlsForHttp);
        checkTls(service.getTls(), check);
        checkLimits(service, check);
        checkHostHeader(service, check);
    }

    private static void checkLimits(Service service, Check check) {
        check.that(
                        !service.hasConnectTimeout() || isValidTimeout(service.getConnectTimeout()),
                        ServiceErrors::invalidConnectTimeout)
                .that(
                        service.getMaxConcurrentCalls() >= 0,
                        () -> Errors.negative("service.maxConcurrentCalls", service.getMaxConcurrentCalls()))
                .that(
                        service.getMaxConcurrentRetries() >= 0,
                        () -> Errors.negative("service.maxConcurrentRetries", service.getMaxConcurrentRetries()))
                .that(
                        service.getMaxConcurrentRetries() == 0 || service.getRetries() > 0,
                        () -> ServiceErrors.retriesDisabled("service.maxConcurrentRetries"));
    }

    private static void checkHostHeader(Service service, Check check) {
        String host = service.getHostHeader();
        check.that(host.isEmpty() || HOST_HEADER.matcher(host).matches(), () -> ServiceErrors.invalidHostHeader(host))
                .that(host.isEmpty() || !service.getTransport().equals("tcp"), ServiceErrors::hostHeaderForTcp);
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
                        () -> ServiceErrors.invalidServerName(tls))
                .texts("service.tls.subjectAltNames", tls.getSubjectAltNamesList())
                .each(
                        "service.tls.subjectAltNames",
                        tls.getSubjectAltNamesCount(),
                        i -> check.that(
                                ALT_NAME.matcher(tls.getSubjectAltNames(i)).matches(),
                                () -> ServiceErrors.invalidSubjectAltName(
                                        "service.tls.subjectAltNames[" + i + "]", tls.getSubjectAltNames(i))))
                .text("service.tls.caFile", tls.getCaFile())
                .that(
                        tls.getCaFile().isEmpty()
                                || ABSOLUTE_PATH.matcher(tls.getCaFile()).matches(),
                        () -> ServiceErrors.relativeCaFile(tls))
                .that(
                        tls.getCaFile().isEmpty()
                                || !tls.getServerName().isEmpty()
                                || tls.getSubjectAltNamesCount() > 0,
                        ServiceErrors::caFileWithoutName);
    }
}
