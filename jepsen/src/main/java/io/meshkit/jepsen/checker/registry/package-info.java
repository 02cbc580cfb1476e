/** Checkers of one quorum's basic guarantees: revisions, retries, watches, leases, locks, access and availability. */
@NullMarked
package io.meshkit.jepsen.checker.registry;

import org.jspecify.annotations.NullMarked;
