/**
 * The running quorum that is measured, and what this machine reports about its nodes: processes, memory, CPU time,
 * disk.
 *
 * <p>Invariant: what is unknown stays unknown; a node of another machine costs nothing here.
 */
@NullMarked
package io.meshkit.bench.run.quorum;

import org.jspecify.annotations.NullMarked;
