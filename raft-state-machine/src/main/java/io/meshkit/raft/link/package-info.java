/**
 * Links: direct TLS connections on which the leader replicates to up-to-date followers, bypassing gRPC
 * (docs/adr/consistency.md).
 *
 * <p>The leader closes a link, and returns to gRPC, if the follower refuses an append, too many entries are waiting, or
 * a reply is overdue. Sharing the port relies on {@code InternalProtocolNegotiator} of the gRPC inside Ratis;
 * {@code RaftPortTest} and {@code LinksTest} show whether a new version of Ratis still supports that.
 */
@NullMarked
package io.meshkit.raft.link;

import org.jspecify.annotations.NullMarked;
