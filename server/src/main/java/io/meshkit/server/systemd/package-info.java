/** Reports the state of the node to systemd. */
@NullMarked
package io.meshkit.server.systemd;

import org.jspecify.annotations.NullMarked;
