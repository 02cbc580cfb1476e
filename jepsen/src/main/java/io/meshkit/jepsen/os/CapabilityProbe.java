package io.meshkit.jepsen.os;

import io.meshkit.process.ExternalPrograms;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Detects which of the operating system features that fault injection needs are available. It runs a shell script that
 * tries each of them inside the test's sandbox, which is a set of private Linux namespaces.
 */
public final class CapabilityProbe {
    private CapabilityProbe() {}

    /**
     * Prints one line per capability: its name, followed by "ok" or by the reason why it is missing. The shell function
     * {@code t NAME COMMAND} runs one test and prints that line.
     */
    private static final String SCRIPT = """
            t() { name=$1; shift; if said=$("$@" 2>&1); then echo "$name ok"
                  else echo "$name $(printf %s "$said" | tr '\\n' ' ')."; fi; }
            veth() { ip link add jprobe0 type veth peer name jprobe1 && ip link del jprobe0; }
            nftables() { nft add table inet jprobe && nft delete table inet jprobe; }
            numgen() {
                nft add table inet jprobe && nft add chain inet jprobe c &&
                    nft add rule inet jprobe c numgen random mod 100 '<' 10 drop
                status=$?; nft delete table inet jprobe; return $status; }
            tbf() { tc qdisc add dev lo root tbf rate 1gbit burst 1m latency 1ms && tc qdisc del dev lo root; }
            tmpfs() { d=$(mktemp -d) && mount -t tmpfs -o size=1m jepsen "$d" && umount "$d" && rmdir "$d"; }
            loop() {
                command -v mkfs.ext4 || { echo "no mkfs.ext4; install e2fsprogs"; return 1; }
                f=$(mktemp) && d=$(mktemp -d) && truncate -s 8M "$f" && mkfs.ext4 -q -F "$f" &&
                    mount -o loop "$f" "$d" && umount "$d"
                status=$?; rm -f "$f"; rmdir "$d"; return $status; }
            fuse() { : 3<>/dev/fuse; }
            faketime() { [ -n "$1" ] || { echo "no libfaketime.so.1; install libfaketime"; return 1; }; }
            t VETH veth
            t NFTABLES nftables
            t NUMGEN numgen
            t TBF tbf
            t TMPFS tmpfs
            t LOOP loop
            t FUSE fuse
            t FAKETIME faketime "$1"
            """;

    /** Runs the probe. Must be called inside the sandbox. */
    public static Capabilities detect() throws IOException {
        String faketimeLibrary = Libraries.findFaketime().map(Object::toString).orElse("");
        ExternalPrograms.Outcome outcome = ExternalPrograms.tryRun(
                List.of("sh", "-c", SCRIPT, "probe", faketimeLibrary), ExternalPrograms.NO_INPUT);
        return parse(outcome.output());
    }

    /** Parses the script's lines; a capability that is not mentioned is missing. */
    static Capabilities parse(String output) {
        Map<Capability, String> missingReasons = new EnumMap<>(Capability.class);
        for (Capability capability : Capability.values()) {
            if (capability != Capability.NAMESPACES) { // The script runs inside namespaces, so they work.
                missingReasons.put(capability, "the probe reported nothing about it");
            }
        }
        for (String line : output.lines().toList()) {
            for (Capability capability : Capability.values()) {
                String linePrefix = capability.name().toUpperCase(Locale.ROOT) + " ";
                if (line.equals(linePrefix + "ok")) {
                    missingReasons.remove(capability);
                } else if (line.startsWith(linePrefix)) {
                    missingReasons.put(capability, line.substring(linePrefix.length()));
                }
            }
        }
        return new Capabilities(missingReasons);
    }
}
