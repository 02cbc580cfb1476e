package io.omnirelay.cli.released;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.options.Annotations;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbRule;
import io.meshkit.server.runtime.config.Settings;
import io.omnirelay.cli.ClassFiles;
import io.omnirelay.transport.transcoding.HttpBinding;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The protos: what is on the wire, in the log and in the store. The members of the classes generated from them follow from
 * these names.
 */
final class ProtoSurface {
    static final String FILE = "protos.txt";

    private final Set<String> lines = new TreeSet<>();

    private ProtoSurface() {}

    static Set<String> lines() {
        ProtoSurface surface = new ProtoSurface();
        files().forEach(surface::file);
        return surface.lines;
    }

    /** Those of the contract and those that only nodes speak. */
    private static List<FileDescriptor> files() {
        List<FileDescriptor> files = new ArrayList<>();
        Stream.of(ErrorCode.class, Settings.class)
                .flatMap(module -> ClassFiles.classes(module).stream())
                .forEach(type -> {
                    try {
                        Method descriptor = type.getDeclaredMethod("getDescriptor");
                        if (descriptor.getReturnType() == FileDescriptor.class) {
                            files.add((FileDescriptor) descriptor.invoke(null));
                        }
                    } catch (NoSuchMethodException e) {
                        // Not one of the classes that stand for a file.
                    } catch (ReflectiveOperationException e) {
                        throw new IllegalStateException(e);
                    }
                });
        files.sort(Comparator.comparing(FileDescriptor::getFullName));
        return files;
    }

    private void file(FileDescriptor file) {
        file.getMessageTypes().forEach(this::message);
        file.getEnumTypes().forEach(this::enumeration);
        file.getServices().forEach(this::service);
        file.getExtensions()
                .forEach(extension ->
                        lines.add(extension.getFullName() + " = " + extension.getNumber() + " " + type(extension)
                                + " of " + extension.getContainingType().getFullName()));
    }

    private void message(Descriptor message) {
        if (message.getOptions().getMapEntry()) {
            return;
        }
        lines.add(message.getFullName());
        message.getFields().forEach(this::field);
        message.getNestedTypes().forEach(this::message);
        message.getEnumTypes().forEach(this::enumeration);
    }

    private void field(FieldDescriptor field) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        lines.add(field.getFullName() + " = " + field.getNumber() + " " + type(field) + ", JSON " + field.getJsonName()
                + (oneof == null ? "" : ", of oneof " + oneof.getName()));
        if (field.toProto().getProto3Optional()) {
            lines.add(field.getFullName() + " tells unset from empty");
        }
        String header = field.getOptions().getExtension(Annotations.header);
        if (!header.isEmpty()) {
            lines.add(field.getFullName() + " header = " + header);
        }
        if (field.getOptions().getExtension(Annotations.eventId)) {
            lines.add(field.getFullName() + " is the event's id");
        }
    }

    private static String type(FieldDescriptor field) {
        if (field.isMapField()) {
            Descriptor entry = field.getMessageType();
            return "map of " + type(entry.findFieldByNumber(1)) + " to " + type(entry.findFieldByNumber(2));
        }
        String type = switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
        return field.isRepeated() ? "repeated " + type : type;
    }

    private void enumeration(EnumDescriptor type) {
        lines.add(type.getFullName());
        type.getValues()
                .forEach(value -> lines.add(type.getFullName() + "." + value.getName() + " = " + value.getNumber()));
    }

    private void service(ServiceDescriptor service) {
        lines.add(service.getFullName());
        service.getMethods().forEach(this::rpc);
    }

    private void rpc(MethodDescriptor rpc) {
        lines.add(rpc.getFullName() + " = " + (rpc.isClientStreaming() ? "stream " : "")
                + rpc.getInputType().getFullName() + " returns " + (rpc.isServerStreaming() ? "stream " : "")
                + rpc.getOutputType().getFullName());
        HttpBinding.of(rpc)
                .forEach(binding -> lines.add(rpc.getFullName() + " at " + binding.method() + " "
                        + binding.path().text()));
        if (!rpc.getOptions().hasExtension(Annotations.rule)) {
            return;
        }
        VerbRule rule = rpc.getOptions().getExtension(Annotations.rule);
        if (rule.getSelf()) {
            lines.add(rpc.getFullName() + " is open to whoever is authenticated");
        }
        // A wider scope includes the narrower ones.
        for (Scope scope : Scope.values()) {
            if (scope != Scope.UNRECOGNIZED
                    && rule.getScope() != Scope.SCOPE_UNSPECIFIED
                    && scope.getNumber() >= rule.getScopeValue()) {
                lines.add(rpc.getFullName() + " is open to "
                        + scope.name().replace("SCOPE_", "mesh.").toLowerCase(Locale.ROOT));
            }
        }
    }
}
