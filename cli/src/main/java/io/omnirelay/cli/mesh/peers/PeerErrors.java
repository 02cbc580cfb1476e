package io.omnirelay.cli.mesh.peers;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The errors of {@code mesh peers}, {@code mesh run} and {@code mesh agent}. */
final class PeerErrors {
    private PeerErrors() {}

    static RegistryException alreadyRegistered(RegistryException error) {
        return new RegistryException(error.detail().toBuilder()
                .setHint("Add --replace to replace the peer. To change single fields, use for example:"
                        + " omnirelay mesh peers update ID --zone ZONE")
                .build());
    }

    static RegistryException leasesWithoutTable() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--leases supports only table output",
                "Omit --json and --output, or omit --leases.");
    }

    static RegistryException rollingDrainNeedsTerminal() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "a rolling drain prompts before it returns peers to service, but there is no terminal",
                "Run it in a terminal, or use --exec COMMAND to resume each peer when that command succeeds.");
    }

    static RegistryException invalidService(IllegalArgumentException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, String.valueOf(cause.getMessage()), "See omnirelay mesh run --help", cause);
    }

    static RegistryException agentWithoutServices() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the agent requires --file or --consul-api",
                "Pass --file FILE, --consul-api HOST:PORT, or both.");
    }

    static RegistryException consulApiMissing() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the --consul options need --consul-api",
                "Add --consul-api 127.0.0.1:8500.");
    }

    static RegistryException consulApiUnprotected(String address, int tokenCharsMin) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--consul-api " + address
                        + " needs a token: it is not a loopback address, so other hosts could use this agent's"
                        + " permissions",
                "Listen on 127.0.0.1, or pass --consul-token-file with a random token of " + tokenCharsMin
                        + " or more characters.");
    }

    static RegistryException tokenTooShort(Path file, int charsMin) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the token in " + file + " is too short",
                "Use a random token of " + charsMin + " or more characters.");
    }

    static RegistryException malformedToken(@Nullable Path file) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the token in " + file + " contains whitespace or characters other than printable ASCII",
                "Put only the token in the file.");
    }

    static RegistryException unreadableTokenFile(@Nullable Path file, IOException error) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot read the token file " + file + ": " + FileErrors.reason(error),
                "Check its path and permissions.");
    }

    static RegistryException oldAgentIsThisAgent() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--consul-old-agent is this agent's own address",
                "Move the Consul agent to another port, and pass that address with --consul-old-agent.");
    }

    static RegistryException invalidNodeName(String name) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot use '" + name + "' as this agent's Consul node name",
                "Pass --consul-node with a unique name of up to 64 letters, digits, dots, - and _, starting with a"
                        + " letter or digit. The default is the host name, unless it begins with localhost.");
    }

    static RegistryException hostNameUnknown(IOException error) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot find the name of this host: " + error.getMessage(),
                "Pass --consul-node NAME.");
    }

    static RegistryException invalidAdvertiseAddress(String address) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--consul-advertise: '" + address + "' is not a valid address to advertise",
                "Pass a reachable IP address or host name, without a port.");
    }

    static RegistryException hostAddressesUnknown(IOException error) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot list this host's addresses: " + error.getMessage(),
                "Pass --consul-advertise HOST.");
    }

    static RegistryException severalHostAddresses(List<String> addresses) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot choose an address to advertise, because this host has several: " + String.join(", ", addresses),
                "Choose one with --consul-advertise.");
    }

    static RegistryException invalidHostAndPort(String option, String text) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                option + " needs a host and a port, not '" + text + "'",
                option.equals("--consul-api") && text.startsWith("https://")
                        ? "Omit https://, because this agent serves only plain HTTP."
                        : "Specify HOST:PORT, for example 127.0.0.1:8500.");
    }

    static RegistryException unresolvedHost(URI url) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot resolve the host name " + url.getHost(),
                "Check the name, or use an IP address.");
    }

    static RegistryException consulDnsMissing() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--consul-dns-domain and --consul-dns-only-passing need --consul-dns",
                "Add --consul-dns 127.0.0.1:8600.");
    }

    static RegistryException invalidDnsDomain(String domain) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "'" + domain + "' is not a valid DNS domain",
                "Pass a name such as consul or consul.example.");
    }

    static RegistryException invalidDatacenter(String datacenter) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the datacenter '" + datacenter + "' cannot be part of a DNS name",
                "Pass --consul-datacenter with a name of up to 63 letters, digits, - and _.");
    }
}
