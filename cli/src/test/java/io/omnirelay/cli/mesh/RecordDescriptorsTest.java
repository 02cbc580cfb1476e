package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.FieldMaskUtil;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.cli.mesh.kinds.RecordDescriptor;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.kinds.Verb;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A descriptor names fields as text, so the compiler does not check them. */
class RecordDescriptorsTest {

    @ParameterizedTest
    @EnumSource
    void everyPath_namesAField(RecordGroup group) {
        RecordDescriptor<?> descriptor = group.descriptor();
        Message record = group.unwrap(RegistryRecord.getDefaultInstance());
        descriptor.keys().forEach(key -> assertHasField(record, key.field()));
        descriptor.fields().forEach(option -> assertHasField(record, option.path()));
        for (Verb verb : descriptor.verbs()) {
            verb.options().forEach(option -> assertHasField(verb.newRequest(), option.path()));
        }
    }

    private static void assertHasField(MessageOrBuilder message, String path) {
        assertThat(FieldMaskUtil.isValid(message.getDescriptorForType(), path))
                .as("%s has %s", message.getDescriptorForType().getName(), path)
                .isTrue();
    }
}
