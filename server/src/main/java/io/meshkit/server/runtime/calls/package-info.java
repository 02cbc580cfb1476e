/** Call deadlines, and waiting for futures within them. No wait outlasts the call's deadline or its cancellation. */
@NullMarked
package io.meshkit.server.runtime.calls;

import org.jspecify.annotations.NullMarked;
