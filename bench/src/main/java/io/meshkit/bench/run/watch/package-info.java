/**
 * Measures the delivery of watch events for {@code bench growth}. All events are verified against the journal, the
 * registry's history of changes.
 */
@NullMarked
package io.meshkit.bench.run.watch;

import org.jspecify.annotations.NullMarked;
