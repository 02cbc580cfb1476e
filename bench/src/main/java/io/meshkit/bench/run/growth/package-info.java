/**
 * {@code bench growth}: what calls and watchers cost while a quorum grows, as tables and plots.
 *
 * <p>Invariant: a node is measured when it is idle, or the result says that it was not.
 */
@NullMarked
package io.meshkit.bench.run.growth;

import org.jspecify.annotations.NullMarked;
