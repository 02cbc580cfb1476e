package io.meshkit.server.leader.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ChecksummedRecordsTest {

    @Test
    void read_flippedTruncatedOrZeroed_fails() throws IOException {
        RegistryRecord record = RegistryRecord.newBuilder()
                .setPeer(Peer.newBuilder().setId("gateway-1"))
                .build();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ChecksummedRecords.write(new DataOutputStream(out), record);
        byte[] sound = out.toByteArray();
        assertThat(read(sound)).isEqualTo(record);

        for (int offset = 0; offset < sound.length; offset++) {
            byte[] flipped = sound.clone();
            flipped[offset] ^= (byte) 0x81;
            byte[] truncated = Arrays.copyOf(sound, offset);
            assertThatIOException().isThrownBy(() -> read(flipped));
            assertThatIOException().isThrownBy(() -> read(truncated));
            assertThatIOException().isThrownBy(() -> read(Arrays.copyOf(truncated, sound.length)));
        }
    }

    private static RegistryRecord read(byte[] bytes) throws IOException {
        return ChecksummedRecords.read(new DataInputStream(new ByteArrayInputStream(bytes)));
    }
}
