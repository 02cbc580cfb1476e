/** The single-node, in-memory server that the testkit starts. */
@NullMarked
package io.meshkit.server.node.memory;

import org.jspecify.annotations.NullMarked;
