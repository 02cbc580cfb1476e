/**
 * The time of a node. Each node has one {@link io.meshkit.server.runtime.clock.NodeClock}, which it is given when it starts.
 * Only this package reads the wall clock of the system; the build checks that. The package {@code quorum.clocks}
 * compares this clock with those of the other members.
 */
@NullMarked
package io.meshkit.server.runtime.clock;

import org.jspecify.annotations.NullMarked;
