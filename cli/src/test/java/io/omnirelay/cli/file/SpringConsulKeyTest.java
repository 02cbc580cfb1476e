package io.omnirelay.cli.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.catalog.RecordKinds;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpringConsulKeyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # keys                                  | prefix        | format | names          | notes
            config/shop/data config/shop/prod/data  | ''            | false  | shop shop-prod | 0
            config/shop/data config/shop/prod/data  | config/       | true   | shop shop-prod | 0
            config/shop/data config/shop/prod/data  | config/shop   | false  | shop shop-prod | 0
            config/shop/data config/shop::prod/data | config/shop   | false  | shop shop-prod | 0
            config/a/prod/data config/b/prod/data   | config        | true   | a-prod b-prod  | 0
            team/config/shop/prod/data              | team          | false  | shop-prod      | 0
            config/shop/prod/eu/data                | config        | false  | shop.prod.eu.data | 0
            apps/shop/prod/data                     | apps          | false  | shop.prod.data | 0
            apps/shop/data apps/shop/prod/data      | ''            | true   | shop shop-prod | 0
            apps/shop/prod/data                     | apps          | true   | shop-prod      | 1
            team/apps/shop/data                     | team/apps     | true   | shop           | 0
            team/apps/shop/data                     | ''            | true   | shop           | 1
            """)
    void key_getsTheNameThatTheStarterReads(
            String keys, String prefix, boolean hasFormat, String names, int noteCount) {
        String text = Stream.of(keys.split(" "))
                .map(key -> "{\"key\": \"" + key + "\", \"value\": \"YTogMQ==\"}")
                .collect(Collectors.joining(",", "[", "]"));
        List<String> notes = new ArrayList<>();
        List<String> found = new ArrayList<>();

        try (KeyValueExport export = new KeyValueExport("-", prefix, notes::add)) {
            if (hasFormat) {
                export.setSpringFormat("yaml");
            }
            export.read("consul-kv", new ByteArrayInputStream(text.getBytes(UTF_8)))
                    .documents(false)
                    .forEach((kind, record) -> found.add(RecordKinds.nameOf(record)));
        }

        assertThat(found).containsExactlyInAnyOrder(names.split(" "));
        assertThat(notes).hasSize(noteCount);
    }
}
