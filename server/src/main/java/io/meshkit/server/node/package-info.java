/** Creates the components of a node and connects them. */
@NullMarked
package io.meshkit.server.node;

import org.jspecify.annotations.NullMarked;
