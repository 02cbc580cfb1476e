/** Decides the steps of gradual releases. It reads no clock and does no I/O, so that a simulation can run it. */
@NullMarked
package io.meshkit.server.leader.releases;

import org.jspecify.annotations.NullMarked;
