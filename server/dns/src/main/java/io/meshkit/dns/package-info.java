/** An authoritative DNS server for one zone, which the nodes and the agent share. It is not public API. */
@NullMarked
package io.meshkit.dns;

import org.jspecify.annotations.NullMarked;
