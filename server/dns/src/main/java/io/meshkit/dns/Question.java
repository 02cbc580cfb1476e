package io.meshkit.dns;

import java.net.InetAddress;
import org.xbill.DNS.Name;

/**
 * A DNS question, with the addresses of the query that carried it.
 *
 * @param server the address to which the query was sent, or the wildcard address if that is unknown
 */
public record Question(Name name, int type, InetAddress client, InetAddress server) {
    public Question withNameAndType(Name otherName, int otherType) {
        return new Question(otherName, otherType, client, server);
    }
}
