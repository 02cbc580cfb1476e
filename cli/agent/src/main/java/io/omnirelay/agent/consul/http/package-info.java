/** The HTTP server of the Consul API, and the proxy that passes requests on to Consul. It knows nothing about services. */
@NullMarked
package io.omnirelay.agent.consul.http;

import org.jspecify.annotations.NullMarked;
