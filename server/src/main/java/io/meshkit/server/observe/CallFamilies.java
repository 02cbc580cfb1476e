package io.meshkit.server.observe;

import static io.meshkit.server.observe.MetricFamily.counter;
import static io.meshkit.server.observe.MetricFamily.gauge;
import static io.meshkit.server.observe.MetricFamily.histogram;

import java.util.List;

/**
 * Declares the name, type, labels and help text of the Prometheus metrics about client calls: request counts, admission
 * control, authentication, TLS, connections and the transport policy.
 */
final class CallFamilies {
    private CallFamilies() {}

    static final List<MetricFamily> ALL = List.of(
            counter("meshkit_requests_total", "Calls by RPC, error code or OK, and transport.")
                    .withLabels("verb", "code", "transport"),
            histogram(
                            "meshkit_request_duration_seconds",
                            "Duration of client calls by RPC; for a stream, the time that it stayed open.")
                    .withLabels("verb"),
            gauge("meshkit_admission_calls", "Client calls in progress on this node."),
            gauge("meshkit_admission_calls_max", "Maximum number of client calls in progress on this node."),
            gauge(
                    "meshkit_admission_memory_bytes",
                    "Estimated heap in use for requests, calls, watches and xDS streams."),
            gauge(
                    "meshkit_admission_memory_bytes_max",
                    "Limit on the heap for requests, calls and streams, excluding reserved capacity."),
            gauge("meshkit_admission_unsent_bytes", "Size of the responses that their callers have not received."),
            gauge(
                    "meshkit_admission_unsent_bytes_max",
                    "Limit on the size of unsent responses, excluding reserved capacity."),
            gauge("meshkit_admission_lists_waiting", "List requests that are queued by admission control."),
            gauge("meshkit_admission_mutations_waiting", "Mutations that are queued by admission control."),
            gauge("meshkit_admission_tasks_waiting", "Request and TLS handshake tasks that are waiting for the CPU."),
            gauge("meshkit_admission_handshakes_pending", "TLS handshakes that are waiting, or in flight over TCP."),
            counter(
                    "meshkit_admission_registrations_lingered_total",
                    "Peer registrations that could be delayed for batching during a burst of connections."),
            gauge("meshkit_admission_identities", "Client identities that admission control tracks."),
            counter(
                            "meshkit_admission_refused_total",
                            "Calls refused by a limit: rate, identity, node, cpu, mutations, lists, watches, xds,"
                                    + " probes, memory, unsent or bytes.")
                    .withLabels("limit"),
            counter("meshkit_access_denied_total", "Calls that failed authentication or authorization, by error code.")
                    .withLabels("code"),
            counter(
                    "meshkit_access_denials_unrecorded_total",
                    "Denied calls that are missing from the audit history, or recorded without an actor."),
            gauge("meshkit_access_admin_seconds", "Time until the last admin access expires; +Inf with a certificate."),
            gauge(
                            "meshkit_access_ending",
                            "Tokens and role bindings that expire within a week, excluding short-lived ones.")
                    .withLabels("kind"),
            gauge(
                            "meshkit_issuing_key",
                            "1 if this node can issue certificates with the CA, 0 if not; NaN without such a CA.")
                    .withLabels("ca"),
            gauge("meshkit_jwt_keys", "Public keys of the JWT issuer that the node accepts.")
                    .withLabels("issuer"),
            gauge("meshkit_jwt_keys_age_seconds", "Time since the JWT issuer's keys were fetched.")
                    .withLabels("issuer"),
            counter("meshkit_jwt_keys_fetched_total", "Attempts to fetch the JWT issuer's keys.")
                    .withLabels("issuer", "result"),
            gauge(
                            "omnirelay_tls_certificate_expiry_seconds",
                            "Time until the node's own certificate expires; negative after that.")
                    .withLabels("endpoint"),
            gauge("omnirelay_tls_certificate_validity_seconds", "Total validity period of the node's own certificate.")
                    .withLabels("endpoint"),
            gauge("omnirelay_tls_problem", "1 if the contents of the certificate files are invalid or not in use.")
                    .withLabels("endpoint"),
            counter("omnirelay_tls_reloads_total", "Reloads of certificate files, applied or refused.")
                    .withLabels("endpoint", "result"),
            counter("omnirelay_connections_opened_total", "Connections that clients have opened.")
                    .withLabels("protocol"),
            counter("omnirelay_connections_closed_total", "Client connections that were closed.")
                    .withLabels("protocol"),
            counter("omnirelay_connections_refused_total", "Client connections that were refused, by reason.")
                    .withLabels("reason"),
            counter("omnirelay_requests_total", "Requests by method, gRPC status, transport and encoding.")
                    .withLabels("method", "code", "transport", "encoding"),
            counter("omnirelay_request_bytes_total", "Bytes of request messages received, by method.")
                    .withLabels("method"),
            counter("omnirelay_response_bytes_total", "Bytes of response messages sent, by method.")
                    .withLabels("method"),
            counter("omnirelay_negotiated_total", "Calls by endpoint, transport and encoding, including refused ones.")
                    .withLabels("endpoint", "transport", "encoding"),
            counter("omnirelay_policy_refused_total", "Calls that the transport policy has refused.")
                    .withLabels("endpoint", "transport", "encoding"),
            counter("omnirelay_downgrades_total", "Calls that did not use the preferred transport and encoding.")
                    .withLabels("reason"),
            gauge("omnirelay_calls_open", "Calls in progress, streams included.")
                    .withLabels("transport"),
            gauge("omnirelay_policy_endpoints", "Endpoints that the transport policy governs."),
            gauge("omnirelay_policy_violations", "Endpoints that violate the transport policy."),
            gauge("omnirelay_policy_warnings", "Transport policy findings that are warnings, not violations."),
            gauge("omnirelay_policy_exceptions", "Active transport policy exceptions."),
            gauge(
                    "omnirelay_policy_downgrade_ratio",
                    "Share of the allowed combinations of transport and encoding that" + " are downgrades."),
            gauge(
                            "omnirelay_policy_exception_expiry_seconds",
                            "Time until the next transport policy exception for an endpoint or category expires.")
                    .withLabels("target"),
            counter("omnirelay_policy_evaluations_total", "Evaluations of the transport policy."),
            counter(
                    "omnirelay_policy_live_ignored_total",
                    "Times that the node has ignored an invalid or conflicting transport policy document."));
}
