/** The read barrier, by which a leader confirms its term with a majority. */
@NullMarked
package io.meshkit.raft.reads;

import org.jspecify.annotations.NullMarked;
