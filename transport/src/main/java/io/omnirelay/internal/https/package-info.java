/** What HTTPS calls to other systems have in common: the CAs and the proxy of the host. */
@NullMarked
package io.omnirelay.internal.https;

import org.jspecify.annotations.NullMarked;
