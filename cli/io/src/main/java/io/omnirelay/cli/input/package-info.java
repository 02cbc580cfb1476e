/** Strict readers for option values and for YAML and JSON files, which report errors with their position. */
@NullMarked
package io.omnirelay.cli.input;

import org.jspecify.annotations.NullMarked;
