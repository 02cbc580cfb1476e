/**
 * Corrects stored deadlines when an administrator moves log time (the state machine's clock) back.
 * {@link io.meshkit.domain.time.StoredTimes} declares what happens to each stored time.
 */
@NullMarked
package io.meshkit.domain.time;

import org.jspecify.annotations.NullMarked;
