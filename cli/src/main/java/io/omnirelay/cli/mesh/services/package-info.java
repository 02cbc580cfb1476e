/** The commands for services and their health probes. */
@NullMarked
package io.omnirelay.cli.mesh.services;

import org.jspecify.annotations.NullMarked;
