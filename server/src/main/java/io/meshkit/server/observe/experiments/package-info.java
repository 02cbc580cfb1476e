/**
 * Chaos experiments, which inject faults into a running quorum. A fault exists only in the memory of the node that it
 * affects.
 */
@NullMarked
package io.meshkit.server.observe.experiments;

import org.jspecify.annotations.NullMarked;
