/** Services and peers by DNS, as an authoritative server of one domain. */
@NullMarked
package io.meshkit.server.dns;

import org.jspecify.annotations.NullMarked;
