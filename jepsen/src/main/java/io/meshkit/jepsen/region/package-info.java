/**
 * The multi-region workload, {@code mirror}: two clusters that replicate, clients that write to them, a simulated
 * operator who fails over, and faults of whole regions. This package records the history, and the checkers verify it.
 *
 * <p>Each fault ends with one primary and a follower that has caught up, and must produce evidence of its effect:
 *
 * <ul>
 *   <li>{@code failover}: A planned failover runs. The evidence is that it reaches {@code DONE}.
 *   <li>{@code failover:kill}: Six planned failovers run. In each, the leader of the source or of the target is killed
 *       when a watch reports {@code WRITES_STOPPED}, {@code HANDED_OVER} or {@code DONE}. If the kill comes too late,
 *       the attempt is repeated. The evidence is an exit by SIGKILL, which for the first two steps must be sent before
 *       the failover finishes.
 *   <li>{@code region:kill}, {@code region:pause}: All nodes of the primary are killed, or are suspended so that the
 *       region becomes a black hole. The follower is promoted by force. The evidence is an exit by SIGKILL, or the
 *       process states in the kernel.
 *   <li>{@code link:one-way}: One region cannot call the other, while calls in the opposite direction work. Both
 *       directions are tested in turn. A planned failover is tried first, and then a forced one. The evidence is the
 *       packet filter's counter.
 *   <li>{@code link:cut}: No packet from the primary reaches the follower, which is promoted by force. Both regions
 *       then accept writes. The evidence is that changes are listed as lost.
 * </ul>
 */
@NullMarked
package io.meshkit.jepsen.region;

import org.jspecify.annotations.NullMarked;
