/** The caller, deadline and handler of a call, and calls to other members.  No wait outlasts its deadline. */
@NullMarked
package io.meshkit.server.runtime.calls;

import org.jspecify.annotations.NullMarked;
