/**
 * The classes with which a kind of record and its handlers are declared. Each kind is in the package that has its
 * queries, checks and handlers, and {@code RecordKinds} lists them all.
 *
 * <p>Invariant: the index rows of a record are a function of the record.
 */
@NullMarked
package io.meshkit.domain.records;

import org.jspecify.annotations.NullMarked;
