package io.meshkit.server.dns;

import java.net.InetAddress;
import org.xbill.DNS.Name;

/**
 * What a client asks.
 *
 * @param server the address that it has sent the query to; the wildcard address if that is unknown
 */
record Question(Name name, int type, InetAddress client, InetAddress server) {
    Question about(Name other, int otherType) {
        return new Question(other, otherType, client, server);
    }
}
