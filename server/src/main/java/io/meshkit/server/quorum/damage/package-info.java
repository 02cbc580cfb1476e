/**
 * Proactive corruption detection. A scrub verifies the checksums of this member's files, and the hash check compares
 * its records with those of the other members.
 */
@NullMarked
package io.meshkit.server.quorum.damage;

import org.jspecify.annotations.NullMarked;
