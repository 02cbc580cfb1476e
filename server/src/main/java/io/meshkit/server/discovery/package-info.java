/** A node's services in memory, kept up from the applied entries, for xDS and DNS. */
@NullMarked
package io.meshkit.server.discovery;

import org.jspecify.annotations.NullMarked;
