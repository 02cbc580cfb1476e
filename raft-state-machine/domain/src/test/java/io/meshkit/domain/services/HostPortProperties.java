package io.meshkit.domain.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class HostPortProperties {
    @Provide
    Arbitrary<String> nearlyIpv6() {
        return Arbitraries.of("", "", "0", "1", "00aB", "ffe", "12345")
                .list()
                .ofMinSize(3)
                .ofMaxSize(9)
                .map(groups -> String.join(":", groups));
    }

    @Property(tries = 3_000, seed = "29")
    void ipv6_isWhatTheJdkReads(@ForAll("nearlyIpv6") String text) {
        HostPort ours = HostPort.of("[" + text + "]:80");

        assertThat(ours.isIp() ? ours.host() : null).isEqualTo(byTheJdk(text));
    }

    @Example
    void addressOfAnotherForm_isUnusable() {
        assertThat(Stream.of("", "host", "host:", "host:http", "[:80", "[::1]", "host:99999999999"))
                .allMatch(address -> HostPort.of(address).kind() == HostPort.Kind.UNUSABLE);
    }

    private static String byTheJdk(String text) {
        try {
            InetAddress address = InetAddress.ofLiteral(text);
            return address.isAnyLocalAddress() ? null : address.getHostAddress();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    @Example
    void wildcard_isRecognizedInAnySpelling() {
        assertThat(Stream.of("0.0.0.0", "0", "00.0", "::", "[0::00]", "[::%1]", "::FFFF:0:0", "::ffff:0.0.0.0"))
                .allMatch(HostPort::isWildcard);
        assertThat(Stream.of("", "[", "10.0.0.0", "0.example", "::1", "::ffff", "1::", ":::"))
                .noneMatch(HostPort::isWildcard);
    }

    @Example
    void hosts_thatParsersDisagreeOn_areUnusable() {
        assertThat(Stream.of("0.0.0.0", "10.0.0.256", "010.0.0.1", "10.1", "a..b", "x".repeat(64), "[1.2.3.4]"))
                .allMatch(host -> HostPort.of(host + ":1").kind() == HostPort.Kind.UNUSABLE);
        assertThat(HostPort.of("Peer-1.Example:1")).isEqualTo(new HostPort("peer-1.example", 1, HostPort.Kind.NAME));
    }
}
