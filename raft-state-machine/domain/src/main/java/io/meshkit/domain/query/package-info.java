/**
 * Building blocks for the Get and List RPCs of all record kinds: lookups, filters, sorting and pagination.
 *
 * <p>They only read a view of the store, and keep no state. A page cursor is valid only for the list that issued it.
 */
@NullMarked
package io.meshkit.domain.query;

import org.jspecify.annotations.NullMarked;
