package io.meshkit.domain.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class JournalRowsProperties {
    private static final byte[] HEAD = {8, 1};

    @Property(tries = 300)
    void anyChange_unpacksToTheWholeRow(
            @ForAll @Size(max = 80) byte[] start,
            @ForAll @Size(max = 80) byte[] removed,
            @ForAll @Size(max = 80) byte[] added,
            @ForAll @Size(max = 80) byte[] end) {
        byte[] before = join(start, removed, end);
        byte[] after = join(start, added, end);

        assertThat(JournalRows.unpack(pack(before, after))).isEqualTo(join(HEAD, before, after, HEAD));
    }

    @Property(tries = 50)
    void unchangedPart_isStoredOnce_andATruncatedRowIsRefused(
            @ForAll @Size(max = 20) byte[] changed, @ForAll @Size(min = 200, max = 300) byte[] unchanged) {
        byte[] row = pack(unchanged, join(changed, unchanged));

        assertThat(row.length).isLessThan(unchanged.length + 80);
        assertThatThrownBy(() -> JournalRows.unpack(Arrays.copyOf(row, row.length - 1)))
                .isInstanceOf(StorageException.class);
    }

    private static byte[] pack(byte[] before, byte[] after) {
        List<JournalRows.Repeat> repeats = new ArrayList<>();
        JournalRows.findRepeats(before, HEAD.length, after, HEAD.length + before.length, repeats);
        byte[] whole = join(HEAD, before, after, HEAD);
        return JournalRows.pack(Arrays.copyOf(whole, whole.length + 7), whole.length, repeats);
    }

    private static byte[] join(byte[]... parts) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(parts).mapToInt(part -> part.length).sum());
        Arrays.stream(parts).forEach(all::put);
        return all.array();
    }
}
