package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.output.Names;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * An option that sets one field of a record or a request. Its value is text, unless a method below changes that. Text is
 * parsed if the field is an enum or a duration. A list replaces the field's, and a map is merged into it.
 */
public final class FieldOption {

    /** Help lists these options before the command's own, which have picocli's default of -1. */
    public static final int HELP_ORDER = -2;

    private static final String CLEARABLE = "clearable";

    private final String syntax;
    private final String path;
    private final String[] help;
    private Class<?> type = String.class;
    private Class<?>[] elementTypes = {};
    private String separator = "";
    private boolean isAppended;
    private boolean isClearable;
    private BiConsumer<Message.Builder, Object> setter;

    /**
     * Declares the option.
     *
     * @param syntax its names and the label of its value, such as {@code -l --selector SELECTOR}; a flag has no label
     * @param path the field's name in the proto, with dots for a nested field
     */
    FieldOption(String syntax, String path, String... help) {
        this.syntax = syntax;
        this.path = path;
        this.help = help;
        this.setter = (message, value) -> set(message, path, value);
    }

    /** Takes a number or a boolean. */
    FieldOption as(Class<?> valueType) {
        type = valueType;
        return this;
    }

    FieldOption repeatable() {
        elementTypes = new Class<?>[] {String.class};
        return as(List.class);
    }

    /** Takes KEY=VALUE, repeatedly. */
    FieldOption pairsOf(Class<?> valueType) {
        elementTypes = new Class<?>[] {String.class, valueType};
        return as(Map.class);
    }

    FieldOption commaSeparated() {
        separator = ",";
        return type == Map.class ? this : repeatable();
    }

    /** Adds the values to those of {@code --file}, instead of replacing them. */
    FieldOption appended() {
        isAppended = true;
        return this;
    }

    /** Accepts an empty value, which clears the field. Others refuse it, because an unset variable must not lift a limit. */
    FieldOption clearable() {
        isClearable = true;
        return this;
    }

    /** Returns true if the argument is the option of a clearable field. */
    public static boolean isClearable(ArgSpec argument) {
        return CLEARABLE.equals(argument.userObject());
    }

    /** Sets the field with code of its own. */
    @SuppressWarnings("unchecked") // The descriptor names the types of its record and of this option.
    <B extends Message.Builder, V> FieldOption setBy(BiConsumer<B, V> code) {
        setter = (BiConsumer<Message.Builder, Object>) code;
        return this;
    }

    public String path() {
        return path;
    }

    String syntax() {
        return syntax;
    }

    /** Returns the long name. */
    public String name() {
        return names().getLast();
    }

    private List<String> names() {
        return Stream.of(syntax.split(" ")).filter(word -> word.startsWith("-")).toList();
    }

    public void addTo(CommandSpec command) {
        OptionSpec.Builder option = OptionSpec.builder(names().toArray(String[]::new))
                .description(help)
                .order(HELP_ORDER)
                .userObject(isClearable ? CLEARABLE : "");
        if (syntax.endsWith(name())) {
            option.type(Boolean.class).arity("0");
        } else {
            option.type(type)
                    .auxiliaryTypes(elementTypes)
                    .splitRegex(separator)
                    .arity("1")
                    .paramLabel(syntax.substring(syntax.lastIndexOf(' ') + 1));
        }
        command.addOption(option.build());
    }

    public boolean isGiven(CommandSpec command) {
        return command.findOption(name()).getValue() != null;
    }

    /** Sets the field if the option was given. */
    public void apply(CommandSpec command, Message.Builder message) {
        if (isGiven(command)) {
            setter.accept(message, command.findOption(name()).getValue());
        }
    }

    private void set(Message.Builder message, String fieldPath, Object value) {
        String[] parts = fieldPath.split("\\.", 2);
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(parts[0]);
        if (parts.length == 2) {
            Message.Builder nested = ((Message) message.getField(field)).toBuilder();
            set(nested, parts[1], value);
            message.setField(field, nested.build());
        } else if (value instanceof Map<?, ?> pairs) {
            // An entry of a map, like an endpoint, has the key in its first field and the value in its second.
            List<FieldDescriptor> entry = field.getMessageType().getFields();
            pairs.forEach((key, each) -> message.addRepeatedField(
                    field,
                    message.newBuilderForField(field)
                            .setField(entry.get(0), key)
                            .setField(entry.get(1), each)
                            .build()));
        } else if (value instanceof List<?> values) {
            if (!isAppended) {
                message.clearField(field);
            }
            values.forEach(each -> message.addRepeatedField(field, parse(field, each)));
        } else if (!Boolean.FALSE.equals(value) || !syntax.endsWith(name())) {
            message.setField(field, parse(field, value));
        }
    }

    private Object parse(FieldDescriptor field, Object value) {
        return switch (field.getJavaType()) {
            case ENUM -> Names.parse(field.getEnumType(), (String) value);
            case MESSAGE -> Texts.duration(name(), (String) value);
            default -> value;
        };
    }
}
