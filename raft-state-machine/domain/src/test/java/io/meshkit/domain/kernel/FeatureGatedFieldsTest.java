package io.meshkit.domain.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueOptions;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.meshkit.domain.FeatureGatedFields;
import io.meshkit.options.Annotations;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A tree of messages, some of whose fields came later. */
class FeatureGatedFieldsTest {
    private static final Descriptor NODE = node();

    private static Descriptor node() {
        DescriptorProto node = DescriptorProto.newBuilder()
                .setName("Node")
                .addField(field("name", 1, Type.TYPE_STRING, Label.LABEL_OPTIONAL, 0))
                .addField(field("children", 2, Type.TYPE_MESSAGE, Label.LABEL_REPEATED, 0)
                        .setTypeName(".t.Node"))
                .addField(field("colour", 3, Type.TYPE_ENUM, Label.LABEL_OPTIONAL, 0)
                        .setTypeName(".t.Colour"))
                .addField(field("note", 4, Type.TYPE_STRING, Label.LABEL_OPTIONAL, 2))
                .addField(field("marks", 5, Type.TYPE_INT64, Label.LABEL_REPEATED, 3))
                .build();
        EnumDescriptorProto colour = EnumDescriptorProto.newBuilder()
                .setName("Colour")
                .addValue(EnumValueDescriptorProto.newBuilder().setName("RED").setNumber(0))
                .addValue(EnumValueDescriptorProto.newBuilder()
                        .setName("GREEN")
                        .setNumber(1)
                        .setOptions(EnumValueOptions.newBuilder().setExtension(Annotations.valueLevel, 4)))
                .build();
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setName("t.proto")
                .setPackage("t")
                .setSyntax("proto3")
                .addMessageType(node)
                .addEnumType(colour)
                .build();
        try {
            return FileDescriptor.buildFrom(file, new FileDescriptor[0]).findMessageTypeByName("Node");
        } catch (DescriptorValidationException e) {
            throw new AssertionError(e);
        }
    }

    private static FieldDescriptorProto.Builder field(String name, int number, Type type, Label label, int level) {
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setType(type)
                .setLabel(label);
        return level == 0 ? field : field.setOptions(FieldOptions.newBuilder().setExtension(Annotations.level, level));
    }

    private static DynamicMessage node(String field, Object value) {
        return DynamicMessage.newBuilder(NODE)
                .setField(NODE.findFieldByName("name"), "n")
                .setField(NODE.findFieldByName(field), value)
                .build();
    }

    private final FeatureGatedFields fields = new FeatureGatedFields(NODE);

    @Test
    void needed_isTheHighestLevelOfWhatIsSet() {
        Message plain = node("name", "x");
        Message noted = node("note", "x");
        Message marked = node("marks", List.of(7L));
        Message green =
                node("colour", NODE.findFieldByName("colour").getEnumType().findValueByNumber(1));
        assertThat(fields.requiredLevel(plain)).isEqualTo(1);
        assertThat(fields.requiredLevel(noted)).isEqualTo(2);
        assertThat(fields.requiredLevel(marked)).isEqualTo(3);
        assertThat(fields.requiredLevel(green)).isEqualTo(4);
        assertThat(fields.requiredLevel(node("children", List.of(plain, node("children", List.of(marked))))))
                .isEqualTo(3);
    }

    @Test
    void asOf_isBlindToWhatCameLater_howeverDeep() {
        Message tree = node("children", List.of(node("note", "x"), node("marks", List.of(7L))));
        assertThat(fields.stripFieldsAbove(3, tree)).isSameAs(tree);
        assertThat(fields.stripFieldsAbove(2, tree))
                .isEqualTo(node("children", List.of(node("note", "x"), node("name", "n"))));
        assertThat(fields.stripFieldsAbove(1, tree))
                .isEqualTo(node("children", List.of(node("name", "n"), node("name", "n"))));
    }
}
