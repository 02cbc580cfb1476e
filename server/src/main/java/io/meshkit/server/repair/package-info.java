/**
 * What a member does when its own data is corrupted: it stops serving and leading, notifies the others, and gives up its
 * data once they can continue without it. See ADR-0025.
 */
@NullMarked
package io.meshkit.server.repair;

import org.jspecify.annotations.NullMarked;
