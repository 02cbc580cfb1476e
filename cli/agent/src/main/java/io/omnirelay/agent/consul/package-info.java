/**
 * Serves the discovery and registration parts of HashiCorp Consul's HTTP API from {@code mesh agent}, so that Consul's
 * clients work with the registry. {@link io.omnirelay.agent.consul.ConsulApi} puts the parts together.
 *
 * <p>A write goes from {@code AgentRoutes} to {@code Registrations}, which runs the checks and stores each instance as
 * a peer. A read goes from {@code CatalogRoutes} to {@code ConsulCatalog}, which combines the registry's peers with the
 * catalog of the old Consul agent during a migration. {@code ConsulZone} answers DNS queries from the same catalog.
 *
 * <p>While a host's old Consul agent is attached, that agent decides which of the host's instances are healthy.
 * {@code ConsulMirror} copies its results, and {@code MigrationReadiness} reports what would change without them.
 */
@NullMarked
package io.omnirelay.agent.consul;

import org.jspecify.annotations.NullMarked;
