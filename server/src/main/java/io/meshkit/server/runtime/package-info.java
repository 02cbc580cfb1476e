/** What every part of a node needs: its settings, clock, deadlines, telemetry, and the order of its start and stop. */
@NullMarked
package io.meshkit.server.runtime;

import org.jspecify.annotations.NullMarked;
