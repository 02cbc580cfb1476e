/**
 * Calls of RPCs that stream a file. Unlike a watch, such a call cannot resume on another connection.
 *
 * <p>Not public API.
 */
@NullMarked
package io.meshkit.client.internal.downloads;

import org.jspecify.annotations.NullMarked;
