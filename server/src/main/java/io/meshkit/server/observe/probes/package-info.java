/** Probes, the periodic self-checks that a node runs, and the RPCs that report their results. */
@NullMarked
package io.meshkit.server.observe.probes;

import org.jspecify.annotations.NullMarked;
