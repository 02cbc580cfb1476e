package io.meshkit.client.internal.shards;

import java.util.function.LongPredicate;

/**
 * A worker's lease, for which the client sends keep-alives.
 *
 * @param lastsFor tests whether the lease is guaranteed to last that many more nanoseconds, and takes no lock
 * @param stop ends the keep-alives
 */
public record KeptLease(LongPredicate lastsFor, Runnable stop) {}
