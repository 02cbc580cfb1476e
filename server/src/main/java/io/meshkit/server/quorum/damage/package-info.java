/**
 * Detects and repairs damage. A scrub verifies the checksums of this member's files, and the hash check compares its
 * records with those of the other members. A damaged member sets its data aside and gets a new copy.
 */
@NullMarked
package io.meshkit.server.quorum.damage;

import org.jspecify.annotations.NullMarked;
