/** Assembles the listeners of all protocols into one server. */
@NullMarked
package io.omnirelay.transport.server;

import org.jspecify.annotations.NullMarked;
