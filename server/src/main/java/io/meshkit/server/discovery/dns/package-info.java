/** An authoritative DNS server for one domain, which resolves the names of services and peers. */
@NullMarked
package io.meshkit.server.discovery.dns;

import org.jspecify.annotations.NullMarked;
