/** What the members do together: they reach the leader, change members, issue certificates and detect damage. */
@NullMarked
package io.meshkit.server.quorum;

import org.jspecify.annotations.NullMarked;
