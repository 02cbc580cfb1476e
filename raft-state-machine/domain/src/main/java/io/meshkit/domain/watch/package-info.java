/**
 * Selects the records and changes that a watch delivers. Any kind of record can be watched with the general Watch RPC;
 * some, such as peers and shards, also have their own watch RPC.
 */
@NullMarked
package io.meshkit.domain.watch;

import org.jspecify.annotations.NullMarked;
