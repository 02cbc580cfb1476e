package io.meshkit.server.discovery;

import java.util.Map;
import java.util.Set;

/**
 * A summary of one client that is connected to the registry's xDS (Envoy service discovery) server, for the status
 * report of a service.
 *
 * @param name a display name that combines the name that the client reports with its authenticated principal
 * @param services the services to which it subscribes
 * @param refusals why the client rejected (NACKed) its last update, by service
 */
public record ServiceClient(String name, String principal, Set<String> services, Map<String, String> refusals) {}
