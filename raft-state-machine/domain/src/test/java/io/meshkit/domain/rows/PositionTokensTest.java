package io.meshkit.domain.rows;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meshkit.domain.rows.PositionTokens.Purpose;
import io.meshkit.domain.rows.PositionTokens.Verification;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.QuorumKeyRow;
import java.util.Base64;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class PositionTokensTest {
    private static final byte[] HASH = {1, 2, 3, 4, 5, 6, 7, 8};
    private static final byte[] OTHER_HASH = {1, 2, 3, 4, 5, 6, 7, 9};

    private static PositionTokens of(int key, String cluster) {
        MemoryStore store = MemoryStore.create(Tables.ALL);
        byte[] bytes = new byte[PositionTokens.KEY_BYTES];
        bytes[31] = (byte) key;
        QuorumKeyRow row = QuorumKeyRow.newBuilder()
                .setKey(ByteString.copyFrom(bytes))
                .setClusterId(cluster)
                .build();
        store.write(new WriteBatch().put(Tables.META, PositionTokens.keyRow(), row.toByteArray()));
        return PositionTokens.of(store);
    }

    @Property(tries = 200, seed = "1")
    void seal_thenOpen_givesBack(@ForAll long revision, @ForAll @Size(max = 300) byte[] place) {
        PositionTokens tokens = of(1, "c");
        String token = tokens.sign(Purpose.CURSOR, revision, HASH, place);
        assertThat(of(1, "c").verify(token, Purpose.CURSOR, HASH))
                .isInstanceOfSatisfying(Verification.Valid.class, valid -> {
                    assertThat(valid.revision()).isEqualTo(revision);
                    assertThat(valid.position()).isEqualTo(place);
                });
    }

    @Property(tries = 300, seed = "1")
    void anyChangedBit_isNoticed(@ForAll @IntRange(max = 50) int at, @ForAll @IntRange(max = 7) int bit) {
        PositionTokens tokens = of(1, "c");
        byte[] token = Base64.getUrlDecoder().decode(tokens.sign(Purpose.RESUME, 77, HASH, new byte[10]));
        token[at % token.length] ^= (byte) (1 << bit);
        Verification opened =
                tokens.verify(Base64.getUrlEncoder().withoutPadding().encodeToString(token), Purpose.RESUME, HASH);
        assertThat(opened).isNotInstanceOf(Verification.Valid.class);
    }

    @Test
    void open_whatDoesNotHold_saysWhy() {
        PositionTokens tokens = of(1, "c");
        String token = tokens.sign(Purpose.RESUME, 5, HASH, new byte[0]);

        assertThat(tokens.verify(token, Purpose.RESUME, OTHER_HASH)).isInstanceOf(Verification.OtherRequest.class);
        assertThat(tokens.verify(token, Purpose.CURSOR, HASH)).isInstanceOf(Verification.Forged.class);
        assertThat(of(2, "c").verify(token, Purpose.RESUME, HASH)).isInstanceOf(Verification.OtherQuorum.class);
        assertThat(of(1, "d").verify(token, Purpose.RESUME, HASH)).isInstanceOf(Verification.OtherQuorum.class);
        for (String text : new String[] {"", "x", "=", "ü", "A".repeat(5_000), token + "A", token.substring(4)}) {
            assertThat(tokens.verify(text, Purpose.RESUME, HASH)).as(text).isNotInstanceOf(Verification.Valid.class);
        }
    }
}
