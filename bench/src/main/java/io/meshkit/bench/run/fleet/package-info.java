/** The fleet workload: many instances that register, keep their leases alive and watch each other. */
@NullMarked
package io.meshkit.bench.run.fleet;

import org.jspecify.annotations.NullMarked;
