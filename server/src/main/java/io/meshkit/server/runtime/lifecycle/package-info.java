/** The steps in which a node starts and stops, its background loops, and what it reports to systemd. */
@NullMarked
package io.meshkit.server.runtime.lifecycle;

import org.jspecify.annotations.NullMarked;
