/**
 * Makes stored deadlines follow log time when it is moved back. {@link io.meshkit.domain.time.StoredTimes} says what
 * happens to each time that the state holds.
 */
@NullMarked
package io.meshkit.domain.time;

import org.jspecify.annotations.NullMarked;
