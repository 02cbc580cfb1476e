package io.omnirelay.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Prints any protobuf message as aligned "label value" lines, as for {@code get} commands. It shows every field that is
 * set, and numbers and booleans even if they are 0 or false.
 */
public final class Details {
    /**
     * Longer labels are ignored when computing the column width. They occur because each line of an embedded document
     * is stored as a label.
     */
    private static final int ALIGNED_CHARS_MAX = 256;

    private record Line(int depth, String label, String value) {}

    private final List<Line> lines = new ArrayList<>();

    private Details() {}

    /** Prints the message. Nested messages and multi-line values are indented below their label. */
    public static void print(Message message, Streams streams) {
        Details details = new Details();
        details.add(message, 0);
        int width = details.lines.stream()
                .mapToInt(line -> 2 * line.depth() + line.label().length())
                .filter(length -> length <= ALIGNED_CHARS_MAX)
                .max()
                .orElse(0);
        for (Line line : details.lines) {
            String label = "  ".repeat(line.depth()) + line.label();
            Colour colour = streams.supportsColour() ? Colour.ofState(line.value()) : Colour.NONE;
            String value = colour.paint(Visible.escapeLine(line.value()));
            // draw() writes to standard output and keeps the colour codes. The text itself is already escaped.
            streams.draw((Visible.escapeLine(label) + " ".repeat(Math.max(0, width - label.length()) + 2) + value)
                            .stripTrailing()
                    + System.lineSeparator());
        }
    }

    private void add(Message message, int depth) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!isShown(message, field)) {
                continue;
            }
            String label = field.getName().replace('_', ' ').toLowerCase(Locale.ROOT);
            if (field.isRepeated()) {
                addRepeated(label, field, (List<?>) message.getField(field), depth);
            } else {
                addValue(label, message.getField(field), depth);
            }
        }
    }

    private static boolean isShown(Message message, FieldDescriptor field) {
        if (field.isRepeated()) {
            return message.getRepeatedFieldCount(field) > 0;
        }
        // A proto3 scalar without presence counts as unset when it is 0 or false, but is still shown.
        return message.hasField(field)
                || !field.hasPresence()
                        && switch (field.getJavaType()) {
                            case INT, LONG, FLOAT, DOUBLE, BOOLEAN -> true;
                            default -> false;
                        };
    }

    private void addRepeated(String label, FieldDescriptor field, List<?> values, int depth) {
        if (field.isMapField()) {
            List<String> pairs = new ArrayList<>();
            for (Object value : values) {
                Message pair = (Message) value;
                FieldDescriptor keyField = pair.getDescriptorForType().findFieldByNumber(1);
                FieldDescriptor valueField = pair.getDescriptorForType().findFieldByNumber(2);
                pairs.add(pair.getField(keyField) + "=" + pair.getField(valueField));
            }
            pairs.sort(null);
            lines.add(new Line(depth, label, String.join(", ", pairs)));
        } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            for (Object value : values) {
                lines.add(new Line(depth, label, ""));
                add((Message) value, depth + 1);
            }
        } else {
            lines.add(new Line(
                    depth,
                    label,
                    String.join(", ", values.stream().map(Details::formatScalar).toList())));
        }
    }

    private void addValue(String label, Object value, int depth) {
        switch (value) {
            case Struct document -> {
                lines.add(new Line(depth, label, ""));
                for (String line : Json.yaml(document).stripTrailing().split("\n", -1)) {
                    lines.add(new Line(depth + 1, line, ""));
                }
            }
            case String text
            when text.contains("\n") -> {
                lines.add(new Line(depth, label, ""));
                text.lines().forEach(line -> lines.add(new Line(depth + 1, "", "| " + line)));
            }
            case Timestamp time -> lines.add(new Line(depth, label, Names.format(time)));
            case Duration duration -> lines.add(new Line(depth, label, Names.format(duration)));
            case Message message -> {
                lines.add(new Line(depth, label, ""));
                add(message, depth + 1);
            }
            default -> lines.add(new Line(depth, label, formatScalar(value)));
        }
    }

    private static String formatScalar(Object value) {
        return switch (value) {
            case EnumValueDescriptor constant -> Names.format(constant);
            case ByteString bytes -> HexFormat.of().formatHex(bytes.toByteArray());
            default -> String.valueOf(value);
        };
    }
}
