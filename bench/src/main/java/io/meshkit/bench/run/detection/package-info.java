/** Measures how soon callers stop using a dead instance, beside Consul, for {@code omnirelay bench detection}. */
@NullMarked
package io.meshkit.bench.run.detection;

import org.jspecify.annotations.NullMarked;
