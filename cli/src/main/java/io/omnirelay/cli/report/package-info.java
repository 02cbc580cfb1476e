/** Pages, files and notifications, for the agent and for scenarios. */
@NullMarked
package io.omnirelay.cli.report;

import org.jspecify.annotations.NullMarked;
