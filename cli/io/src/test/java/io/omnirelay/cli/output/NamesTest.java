package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.ReadLevel;
import org.junit.jupiter.api.Test;

class NamesTest {
    @Test
    void all_areWithoutTheNameOfTheirType() {
        assertThat(Names.shortNames(PeerAdminState.getDescriptor()))
                .containsExactly("active", "cordoned", "draining", "drained");
        assertThat(Names.shortNames(ReadLevel.getDescriptor())).contains("linearizable", "at_least");
    }
}
