package io.omnirelay.transport.openapi;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo.Location;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Extracts the comments of proto files from a descriptor set that includes source info, for use in generated API
 * documentation. The descriptors in generated Java classes do not contain comments.
 */
public final class ProtoComments {
    /** The class path resource with the descriptor set of the registry's API. */
    public static final String RESOURCE = "META-INF/meshkit/descriptors.pb";

    /** The comments by source path: the field numbers and indexes that lead to an element in the file's descriptor. */
    private final Map<List<Integer>, String> byPath = new HashMap<>();

    private final Map<String, String> byName = new TreeMap<>();

    private ProtoComments(FileDescriptorProto file) {
        for (Location location : file.getSourceCodeInfo().getLocationList()) {
            String comment = location.getLeadingComments().isBlank()
                    ? location.getTrailingComments()
                    : location.getLeadingComments();
            if (!comment.isBlank()) {
                byPath.put(location.getPathList(), clean(comment));
            }
        }
    }

    /**
     * Returns the comments of the registry's API.
     *
     * @throws UncheckedIOException if {@link #RESOURCE} is missing or damaged
     */
    public static Map<String, String> contract() {
        try (InputStream descriptorSet = ProtoComments.class.getClassLoader().getResourceAsStream(RESOURCE)) {
            if (descriptorSet == null) {
                throw new FileNotFoundException("resource not found on the class path: " + RESOURCE);
            }
            return read(descriptorSet);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads a {@code FileDescriptorSet}, leaving the stream open.
     *
     * @return the comments by full name, such as {@code package.Enum.VALUE}; a file's own comment is under the file's
     *     name ({@code meshkit/v1/peers.proto})
     */
    public static Map<String, String> read(InputStream descriptorSet) throws IOException {
        Map<String, String> comments = new TreeMap<>();
        for (FileDescriptorProto file :
                FileDescriptorSet.parseFrom(descriptorSet).getFileList()) {
            comments.putAll(new ProtoComments(file).collect(file));
        }
        return comments;
    }

    private Map<String, String> collect(FileDescriptorProto file) {
        putComment(file.getName(), List.of(FileDescriptorProto.SYNTAX_FIELD_NUMBER));
        String scope = file.getPackage().isEmpty() ? "" : file.getPackage() + ".";
        for (int i = 0; i < file.getMessageTypeCount(); i++) {
            collectMessage(scope, file.getMessageType(i), List.of(FileDescriptorProto.MESSAGE_TYPE_FIELD_NUMBER, i));
        }
        for (int i = 0; i < file.getEnumTypeCount(); i++) {
            collectEnum(scope, file.getEnumType(i), List.of(FileDescriptorProto.ENUM_TYPE_FIELD_NUMBER, i));
        }
        for (int i = 0; i < file.getExtensionCount(); i++) {
            FieldDescriptorProto extension = file.getExtension(i);
            putComment(scope + extension.getName(), List.of(FileDescriptorProto.EXTENSION_FIELD_NUMBER, i));
        }
        for (int i = 0; i < file.getServiceCount(); i++) {
            collectService(scope, file.getService(i), List.of(FileDescriptorProto.SERVICE_FIELD_NUMBER, i));
        }
        return byName;
    }

    private void collectMessage(String scope, DescriptorProto message, List<Integer> path) {
        String name = scope + message.getName();
        putComment(name, path);
        for (int i = 0; i < message.getFieldCount(); i++) {
            putComment(
                    name + "." + message.getField(i).getName(), childPath(path, DescriptorProto.FIELD_FIELD_NUMBER, i));
        }
        for (int i = 0; i < message.getNestedTypeCount(); i++) {
            collectMessage(
                    name + ".", message.getNestedType(i), childPath(path, DescriptorProto.NESTED_TYPE_FIELD_NUMBER, i));
        }
        for (int i = 0; i < message.getEnumTypeCount(); i++) {
            collectEnum(name + ".", message.getEnumType(i), childPath(path, DescriptorProto.ENUM_TYPE_FIELD_NUMBER, i));
        }
        for (int i = 0; i < message.getOneofDeclCount(); i++) {
            putComment(
                    name + "." + message.getOneofDecl(i).getName(),
                    childPath(path, DescriptorProto.ONEOF_DECL_FIELD_NUMBER, i));
        }
    }

    private void collectEnum(String scope, EnumDescriptorProto type, List<Integer> path) {
        String name = scope + type.getName();
        putComment(name, path);
        for (int i = 0; i < type.getValueCount(); i++) {
            putComment(
                    name + "." + type.getValue(i).getName(),
                    childPath(path, EnumDescriptorProto.VALUE_FIELD_NUMBER, i));
        }
    }

    private void collectService(String scope, ServiceDescriptorProto service, List<Integer> path) {
        String name = scope + service.getName();
        putComment(name, path);
        for (int i = 0; i < service.getMethodCount(); i++) {
            putComment(
                    name + "." + service.getMethod(i).getName(),
                    childPath(path, ServiceDescriptorProto.METHOD_FIELD_NUMBER, i));
        }
    }

    private void putComment(String name, List<Integer> path) {
        String comment = byPath.get(path);
        if (comment != null) {
            byName.put(name, comment);
        }
    }

    private static List<Integer> childPath(List<Integer> path, int fieldNumber, int index) {
        return Stream.concat(path.stream(), Stream.of(fieldNumber, index)).toList();
    }

    /** Removes the first space of each line, and keeps any further indentation. */
    private static String clean(String comment) {
        return comment.lines()
                .map(line -> line.startsWith(" ") ? line.substring(1) : line)
                .map(String::stripTrailing)
                .collect(Collectors.joining("\n"))
                .strip();
    }
}
