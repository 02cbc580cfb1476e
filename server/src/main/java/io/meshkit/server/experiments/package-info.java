/** Experiments on a running quorum. Their faults live only in the memory of the node that they affect. */
@NullMarked
package io.meshkit.server.experiments;

import org.jspecify.annotations.NullMarked;
