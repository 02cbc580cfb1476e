/** The scheduler of probes, which nodes and the agent share. */
@NullMarked
package io.meshkit.probes;

import org.jspecify.annotations.NullMarked;
