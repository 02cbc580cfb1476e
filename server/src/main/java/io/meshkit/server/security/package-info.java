/** Who a caller is, what it may call, and how much of the node it may use. */
@NullMarked
package io.meshkit.server.security;

import org.jspecify.annotations.NullMarked;
