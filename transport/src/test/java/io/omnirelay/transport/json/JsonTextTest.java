package io.omnirelay.transport.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

class JsonTextTest {
    @Test
    void quote_escapesUnicodeLineBreaks() {
        assertThat(JsonText.quote("\u0085\u2028\u2029")).isEqualTo("\"\\u0085\\u2028\\u2029\"");
    }

    @Test
    void quote_anyText_isReadBack() throws IOException {
        StringBuilder all = new StringBuilder("é😀");
        for (char c = 0; c < 0x80; c++) {
            all.append(c);
        }
        String text = all.toString();
        try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), JsonText.quote(text))) {
            parser.nextToken();
            assertThat(parser.getString()).isEqualTo(text);
        }
    }

    @Test
    void quote_escapesWhatItMust() {
        assertThat(JsonText.quote("a\"b\\c\n\r\t\b\u001f\u007f/é")).isEqualTo("""
                "a\\"b\\\\c\\n\\r\\t\\u0008\\u001f\u007f/é\"""");
    }

    @Test
    void indented_spacesAndLines() {
        assertThat(JsonText.indented(json -> {
                    json.writeStartObject();
                    json.writeNumberProperty("a", 1);
                    json.writeArrayPropertyStart("b");
                    json.writeNumber(2);
                    json.writeNumber(3);
                    json.writeEndArray();
                    json.writeArrayPropertyStart("none");
                    json.writeEndArray();
                    json.writeEndObject();
                }))
                .isEqualTo("""
                {
                  "a": 1,
                  "b": [
                    2,
                    3
                  ],
                  "none": [ ]
                }""");
    }
}
