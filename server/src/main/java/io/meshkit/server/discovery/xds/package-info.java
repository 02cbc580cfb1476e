/** Envoy's aggregated discovery service. Envoy's classes are loaded with the first stream, not at a node's start. */
@NullMarked
package io.meshkit.server.discovery.xds;

import org.jspecify.annotations.NullMarked;
