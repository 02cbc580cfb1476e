/** The probes that a node runs on itself, and their RPCs. */
@NullMarked
package io.meshkit.server.probes;

import org.jspecify.annotations.NullMarked;
