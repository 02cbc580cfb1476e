/**
 * Reloads settings while the node runs. The configuration files are watched, and a change is validated as at start-up
 * and then applied to all components of the node or to none.
 */
@NullMarked
package io.meshkit.server.node.reload;

import org.jspecify.annotations.NullMarked;
