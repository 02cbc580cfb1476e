/** Restores a backup into a running quorum, and recovers a lost quorum from its last known state. */
@NullMarked
package io.meshkit.domain.restore;

import org.jspecify.annotations.NullMarked;
