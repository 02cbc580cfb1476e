/**
 * The workload {@code mirror}: two quorums that replicate, their writers, an operator who fails over, and faults of whole
 * regions. Used by runs. It records what happens and judges nothing.
 */
@NullMarked
package io.meshkit.jepsen.region;

import org.jspecify.annotations.NullMarked;
