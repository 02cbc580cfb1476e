package io.meshkit.server.discovery;

import java.util.Map;
import java.util.Set;

/**
 * An xDS stream, as the status of services shows it.
 *
 * @param name what the client calls itself, and its principal
 * @param services that it follows
 * @param refusals by service: why the client has refused what it was last sent
 */
public record ServiceClient(String name, Set<String> services, Map<String, String> refusals) {}
