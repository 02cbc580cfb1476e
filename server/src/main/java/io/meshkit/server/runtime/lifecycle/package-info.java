/** The steps in which a node starts and stops, and the hooks that are notified of them. */
@NullMarked
package io.meshkit.server.runtime.lifecycle;

import org.jspecify.annotations.NullMarked;
