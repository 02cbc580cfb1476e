/**
 * What a process needs to ask for a certificate: the quorum's trust anchor, and a certificate request.
 *
 * <p>Not API. Used to join and to renew. Invariant: a request carries no name; the registry decides who the holder is.
 */
@NullMarked
package io.meshkit.client.internal.joining;

import org.jspecify.annotations.NullMarked;
