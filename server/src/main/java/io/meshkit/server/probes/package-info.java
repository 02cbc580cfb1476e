/** The probes that a node runs on itself, and their verbs. */
@NullMarked
package io.meshkit.server.probes;

import org.jspecify.annotations.NullMarked;
