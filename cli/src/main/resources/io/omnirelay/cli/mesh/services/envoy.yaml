# Requests to 127.0.0.1:15001 go to the service that their host names.
node:
  id: %1$s
  cluster: meshkit
  locality: {region: %2$s, zone: %3$s}
  # The registry refers to these SDS files in the clusters of services that use TLS.
  metadata: {meshkit.certificate: %5$s, meshkit.ca: %6$s}
dynamic_resources:
  ads_config:
    api_type: DELTA_GRPC
    transport_api_version: V3
    set_node_on_first_message_only: true
    grpc_services: [{envoy_grpc: {cluster_name: meshkit.registry}}]
  cds_config: {ads: {}, resource_api_version: V3}
static_resources:
  listeners:
  - name: outbound
    address: {socket_address: {address: 127.0.0.1, port_value: 15001}}
    filter_chains:
    - filters:
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: outbound
          rds: {route_config_name: all.services, config_source: {ads: {}, resource_api_version: V3}}
          http_filters:
          - name: envoy.filters.http.router
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
  clusters:
  - name: meshkit.registry
    type: STRICT_DNS
    load_assignment:
      cluster_name: meshkit.registry
      endpoints:
      - lb_endpoints:
        %4$s
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicit_http_config:
          http2_protocol_options: {connection_keepalive: {interval: 15s, timeout: 5s}}
    transport_socket:
      name: envoy.transport_sockets.tls
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
        common_tls_context:
          # The registry speaks only TLS 1.3, which Envoy offers only if it is configured to.
          tls_params: {tls_minimum_protocol_version: TLSv1_3, tls_maximum_protocol_version: TLSv1_3}
          alpn_protocols: [h2]
          tls_certificate_sds_secret_configs:
          - name: meshkit.certificate
            sds_config: {path_config_source: {path: %5$s}, resource_api_version: V3}
          combined_validation_context:
            validation_context_sds_secret_config:
              name: meshkit.ca
              sds_config: {path_config_source: {path: %6$s}, resource_api_version: V3}
            default_validation_context:
              match_typed_subject_alt_names:
              %7$s
