package io.omnirelay.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.cli.input.StructReader;
import io.omnirelay.transport.json.ProtoJson.Defaults;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.yaml.snakeyaml.Yaml;

/** An export in YAML has the values of the one in JSON. Its texts are blocks wherever YAML allows one, and read back exactly. */
class StreamedDocumentProperties {
    private static final List<String> ALLOWED = List.of(
            "\n",
            "\n\n",
            " ",
            "   ",
            "\t",
            "a",
            "a: 1",
            "€",
            "😀",
            "東京",
            "\u00a0",
            "\u3000",
            "\u200d",
            "#",
            "# end",
            "---",
            "...",
            "- ",
            "|",
            "\"",
            "'",
            "\\",
            "%TAG",
            "$1",
            "😀".repeat(600));
    private static final List<String> NOT_ALLOWED =
            List.of("\r", "\r\n", "\0", "\u001b", "\u007f", "\u0085", "\u0092", "\u2028", "\u2029", "\ufeff", "\uffff");

    @Provide
    Arbitrary<String> texts() {
        Arbitrary<String> part = Arbitraries.of(ALLOWED).list().ofMaxSize(6).map(parts -> String.join("", parts));
        return part.flatMap(start -> part.map(end -> start + "\n" + end));
    }

    @Provide
    Arbitrary<String> notAllowed() {
        return Arbitraries.of(NOT_ALLOWED);
    }

    /** Texts that YAML would read as something else without quotes, words beside them, and keys around the longest plain one. */
    @Provide
    Arbitrary<String> scalars() {
        Arbitrary<String> ambiguous = Arbitraries.of(
                "",
                "yes",
                "No",
                "ON",
                "oFF",
                "y",
                "N",
                "True",
                "false",
                "NULL",
                "~",
                "NaN",
                "Infinity",
                ".inf",
                "1e3",
                "0755",
                "0x1F",
                "1_000",
                "12:30",
                "2026-01-31",
                "<<",
                "=",
                "a: b",
                "- a",
                "node-1",
                "note",
                "é");
        return Arbitraries.oneOf(
                ambiguous,
                ambiguous.flatMap(start -> ambiguous.map(end -> start + end)),
                Arbitraries.integers().between(120, 130).map("k"::repeat),
                texts(),
                notAllowed());
    }

    /** Records of every kind, with fields of every type that they have. */
    @Provide
    Arbitrary<List<Message>> records() {
        Arbitrary<FieldDescriptor> kinds =
                Arbitraries.of(RegistryRecord.getDescriptor().getFields());
        return Combinators.combine(kinds, Arbitraries.longs(), scalars().list().ofSize(20))
                .as((kind, seed, texts) ->
                        filled(RegistryRecord.newBuilder().newBuilderForField(kind), new Random(seed), texts, 5))
                .list()
                .ofMinSize(1)
                .ofMaxSize(5);
    }

    private static Message filled(Message.Builder message, Random random, List<String> texts, int depth) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            for (int i = depth == 0 ? 0 : random.nextInt(field.isRepeated() ? 3 : 2); i > 0; i--) {
                Object value = switch (field.getJavaType()) {
                    case INT -> random.nextInt();
                    case LONG -> random.nextLong() >> random.nextInt(64);
                    case FLOAT -> Float.intBitsToFloat(random.nextInt());
                    case DOUBLE -> random.nextGaussian() * Math.pow(10, random.nextInt(-20, 20));
                    case BOOLEAN -> random.nextBoolean();
                    case STRING -> oneOf(texts, random);
                    case BYTE_STRING -> ByteString.copyFromUtf8(oneOf(texts, random));
                    case ENUM -> oneOf(field.getEnumType().getValues(), random);
                    case MESSAGE -> filled(message.newBuilderForField(field), random, texts, depth - 1);
                };
                var unused =
                        field.isRepeated() ? message.addRepeatedField(field, value) : message.setField(field, value);
            }
        }
        return message.build();
    }

    private static <T> T oneOf(List<T> values, Random random) {
        return values.get(random.nextInt(values.size()));
    }

    private static String export(List<Struct> records) {
        return export(records, Format.YAML, Defaults.OMIT);
    }

    private static String export(List<? extends Message> records, Format format, Defaults defaults) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StreamedDocument document = new StreamedDocument(new PrintStream(bytes, true, UTF_8), format);
        document.printList("config", records.iterator(), defaults);
        document.finish();
        return bytes.toString(UTF_8);
    }

    /** Exports the text before another field, in a list, and at the end of a record and of the file. */
    private static String exportAndReadBack(String text) {
        Struct record = Structs.of(
                "first",
                Values.of(text),
                "list",
                Values.of(List.of(Values.of(text))),
                "text",
                Values.of(Structs.of("content", Values.of(text))));
        String yaml = export(List.of(record, record)) + "# end\n";

        assertThat(StructReader.parse("f", yaml))
                .isEqualTo(Structs.of("config", Values.of(List.of(Values.of(record), Values.of(record)))));
        var plain = Map.of("first", text, "list", List.of(text), "text", Map.of("content", text));
        assertThat(new Yaml().<Object>load(yaml)).isEqualTo(Map.of("config", List.of(plain, plain)));
        return yaml;
    }

    @Property(seed = "148", tries = 300)
    void yaml_isTheConversionOfTheJson_byteForByte(
            @ForAll("records") List<Message> records, @ForAll Defaults defaults) {
        assertThat(export(records, Format.YAML, defaults)).isEqualTo(Json.yaml(export(records, Format.JSON, defaults)));
    }

    @Property(seed = "148", tries = 500)
    void textThatLooksLikeAnotherType_staysText(@ForAll("scalars") String text) {
        exportAndReadBack(text);
        assertThat(new Yaml().<Object>load(export(List.of(Structs.of(text, Values.of(text))))))
                .isEqualTo(Map.of("config", List.of(Map.of(text, text))));
    }

    @Example
    void listOfManyBatches_isOneList() {
        List<Struct> records = Collections.nCopies(100, Structs.of("text", Values.of("a".repeat(1_000) + "\n\n")));
        Struct expected =
                Structs.of("config", Values.of(records.stream().map(Values::of).toList()));

        for (Format format : List.of(Format.YAML, Format.JSON)) {
            assertThat(StructReader.parse("f", export(records, format, Defaults.OMIT)))
                    .isEqualTo(expected);
        }
    }

    @Property(seed = "129", tries = 1_000)
    void textOfSeveralLines_isABlock_andReadsBack(@ForAll("texts") String text) {
        assertThat(exportAndReadBack(text)).contains("first: |", "  - |", "content: |");
    }

    @Property(seed = "129", tries = 200)
    void textThatNoBlockCanHold_isQuoted_andReadsBack(
            @ForAll("texts") String start, @ForAll("notAllowed") String middle, @ForAll("texts") String end) {
        assertThat(exportAndReadBack(start + middle + end)).contains("content: \"");
    }

    /** Without the 2, libyaml and the parsers derived from it take the tab for indentation. */
    @Example
    void leadingTab_statesTheIndentation_andEmptyLinesStayEmpty() {
        assertThat(export(List.of(Structs.of("text", Values.of("\ta \n\nb\n\n")))))
                .isEqualTo("config:\n  - text: |2+\n      \ta \n\n      b\n\n");
    }
}
