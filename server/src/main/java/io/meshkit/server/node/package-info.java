/**
 * Creates the components of a node and connects them. {@link io.meshkit.server.node.ClientApiWiring} lists the
 * features.
 */
@NullMarked
package io.meshkit.server.node;

import org.jspecify.annotations.NullMarked;
