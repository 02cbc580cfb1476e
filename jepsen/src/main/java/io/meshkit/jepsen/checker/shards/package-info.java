/** Checks the ownership of shards. */
@NullMarked
package io.meshkit.jepsen.checker.shards;

import org.jspecify.annotations.NullMarked;
