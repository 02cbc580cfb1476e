package io.meshkit.jepsen.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class CapabilityProbeTest {
    @Test
    void read_saysWhatIsMissingAndWhy() {
        Capabilities found = CapabilityProbe.parse("""
                noise
                VETH ok
                NFTABLES nft: not found.
                TMPFS ok
                """);

        assertThat(found.missing()).doesNotContainKey(Capability.NAMESPACES);
        assertThat(found.missing()).doesNotContainKey(Capability.VETH);
        assertThat(found.firstMissingReason(Set.of(Capability.VETH, Capability.TMPFS)))
                .isNull();
        assertThat(found.firstMissingReason(Set.of(Capability.NFTABLES))).isEqualTo("nft: nft: not found.");
        assertThat(found.firstMissingReason(Set.of(Capability.LOOP))).contains("reported nothing");
        assertThat(found.toTable()).contains("veth        yes").contains("nft         no   nft: not found.");
    }
}
