/** The language of Consul's {@code filter} parameter, evaluated on JSON. */
@NullMarked
package io.omnirelay.agent.consul.filter;

import org.jspecify.annotations.NullMarked;
