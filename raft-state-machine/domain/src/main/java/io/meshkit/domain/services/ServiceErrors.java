package io.meshkit.domain.services;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceTls;

/** The errors of requests for services. */
final class ServiceErrors {
    private ServiceErrors() {}

    // Names

    static ErrorDetail reservedName(String field, String name) {
        return Errors.invalid(
                field,
                "the name " + Check.quote(name) + " is reserved by Envoy's discovery protocol (xDS)",
                "Choose another name.");
    }

    static ErrorDetail invalidSubsetName(String field, String name) {
        return Errors.invalid(
                field,
                "the subset name " + Check.quote(name) + " is not a valid DNS label",
                "Use 1 to 63 lower-case letters, digits or hyphens, starting and ending with a letter or digit.");
    }

    static ErrorDetail notFound(String name) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "there is no service or peer role named " + Check.quote(name),
                "Check the name, or register an instance."
                        + " To list the services, run this with unrestricted read access: omnirelay mesh services status");
    }

    // Selecting peers

    static ErrorDetail invalidRoles(Service service) {
        return Errors.invalid(
                "service.roles",
                service.getRole().isEmpty()
                        ? "a service with a list of roles requires a label selector"
                        : "a service cannot have both a list of roles and a single role",
                "Specify either roles with a label selector, or a single role.");
    }

    static ErrorDetail invalidAnyRole(Service service) {
        return Errors.invalid(
                "service.anyRole",
                service.getLabelSelector().isBlank()
                        ? "a service that accepts peers of any role requires a label selector"
                        : "a service that accepts peers of any role cannot specify a role",
                "Omit anyRole, or specify only a label selector.");
    }

    static ErrorDetail unsupportedTransport(Service service) {
        return Errors.invalid(
                "service.transport",
                "a service cannot have the transport " + Check.quote(service.getTransport()),
                "Use grpc, http2, http, https or tcp, or omit the transport.");
    }

    static ErrorDetail noWeightedSubset() {
        return Errors.invalid(
                "service.subsets",
                "no subset of the service has a weight, so none would receive traffic",
                "Give at least one subset a weight above 0.");
    }

    // Timeouts, retries and TLS

    static ErrorDetail invalidTimeout() {
        return Errors.invalid(
                "service.timeout", "the timeout is out of range", "Specify 1 ms to 1 day, or omit it for no limit.");
    }

    static ErrorDetail retriesDisabled(String field) {
        return Errors.invalid(
                field,
                field + " is set, but the service has no retries",
                "Set retries to a value from 1 to " + CallPolicy.RETRIES_MAX + ".");
    }

    static ErrorDetail callPolicyForTcp() {
        return Errors.invalid(
                "service.transport",
                "a tcp service does not support call timeouts or retries",
                "Omit the timeout and the retries.");
    }

    static ErrorDetail tlsForHttp() {
        return Errors.invalid(
                "service.tls",
                "TLS settings cannot be used with the transport http",
                "Use the transport https, or omit the TLS settings.");
    }

    static ErrorDetail invalidConnectTimeout() {
        return Errors.invalid(
                "service.connectTimeout",
                "the connect timeout is out of range",
                "Specify 1 ms to 1 day, or omit it for the default.");
    }

    static ErrorDetail invalidHostHeader(String host) {
        return Errors.invalid(
                "service.hostHeader",
                "invalid Host header " + Check.quote(host),
                "Specify a host name with an optional port, such as api.example.org:8443.");
    }

    static ErrorDetail hostHeaderForTcp() {
        return Errors.invalid("service.hostHeader", "a tcp service has no Host header", "Omit the Host header.");
    }

    static ErrorDetail invalidServerName(ServiceTls tls) {
        return Errors.invalid(
                "service.tls.serverName",
                "invalid TLS server name " + Check.quote(tls.getServerName()),
                "Specify a host name, such as orders.example.org.");
    }

    static ErrorDetail invalidSubjectAltName(String field, String name) {
        return Errors.invalid(
                field,
                "invalid subject alternative name " + Check.quote(name),
                "Specify a DNS name such as orders.example.org, or a URI such as a SPIFFE ID.");
    }

    static ErrorDetail relativeCaFile(ServiceTls tls) {
        return Errors.invalid(
                "service.tls.caFile",
                "the CA file " + Check.quote(tls.getCaFile()) + " is not an absolute path",
                "Specify a path such as /etc/ssl/certs/ca-certificates.crt, or omit it to use the registry's CA.");
    }

    static ErrorDetail caFileWithoutName() {
        return Errors.invalid(
                "service.tls.serverName",
                "a CA file is set without a name to verify, so any certificate from its CAs would be accepted",
                "Set serverName or subjectAltNames.");
    }

    // Isolation between teams

    static ErrorDetail nameDiffersOnlyInCase(Service service) {
        return Errors.precondition(
                "the name of another service record differs from " + service.getName() + " only in case",
                "Choose another name, because DNS and Envoy ignore case.");
    }

    static ErrorDetail anyRoleNotConfirmed() {
        return Errors.invalid(
                "service.role",
                "the service selects peers only by their labels, so a peer of any role could take its traffic"
                        + " by registering with those labels",
                "Specify the role of its peers (--role), or confirm that any peer may join (--any-role, or anyRole).");
    }

    static ErrorDetail roleNotCovered(String principal) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                principal + " may not add these peer roles to the service: each role requires permission to write"
                        + " the service of the same name",
                "Select only peer roles that your bindings allow, or have an administrator with an unrestricted"
                        + " binding change the service.");
    }

    static ErrorDetail nameNotCovered(String principal) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                principal + " may not create the service: that requires permission for any peers whose role has the"
                        + " same name, because the service would take over their traffic",
                "Choose another name, or have an administrator with an unrestricted binding create the service.");
    }
}
