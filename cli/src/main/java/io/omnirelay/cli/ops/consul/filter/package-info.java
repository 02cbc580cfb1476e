/** The language of Consul's {@code filter} parameter, evaluated on JSON. */
@NullMarked
package io.omnirelay.cli.ops.consul.filter;

import org.jspecify.annotations.NullMarked;
