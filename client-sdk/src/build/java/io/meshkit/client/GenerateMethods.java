package io.meshkit.client;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.meshkit.api.RegistryServices;
import io.meshkit.options.Annotations;
import io.omnirelay.transport.openapi.ProtoComments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes the SDK's plain methods from the {@code java_sdk} options of the RPCs, as classes such as {@code
 * QuotasApi}. If the sources have that class, it writes its superclass instead, such as {@code PeersMethods}. Each method
 * gets an {@code Async} form, and a mutation also a form with options. The build runs this file.
 */
public final class GenerateMethods {

    private static final Pattern OPTION = Pattern.compile("(\\w+)\\.(\\w+)\\((.*)\\)(?:\\.(\\w+))?");

    private static final String IMPORTS = """
            package io.meshkit.client;

            import io.meshkit.client.internal.threads.Blocking;
            import io.meshkit.v1.*;
            import java.util.List;
            import java.util.concurrent.CompletableFuture;
            import java.util.stream.Stream;

            """;

    private static final String API = """
            /** The calls of {@link MeshKitClient#%2$s()}, generated from the java_sdk options in the protos. */
            public class %1$s {

                /** Constructor for test fakes. Any method that the subclass does not override fails. */
                protected %1$s() {
                    this(TestFakes.CLIENT);
                }
            """;

    private static final String SUPERCLASS = """
            /** Generated from the java_sdk options in the protos. */
            abstract class %1$s {
            """;

    private static final String BODY = """

                final MeshKitClient client;

                %1$s(MeshKitClient client) {
                    this.client = client;
                }
            %3$s}
            """;

    private static final String METHOD = """

                /** %s */
                public %s %s(%s) {
                    return %s;
                }
            """;

    private final MethodDescriptor rpc;
    private final String comment;
    private final StringBuilder code;
    private final List<String> parameters = new ArrayList<>();
    private final List<String> arguments = new ArrayList<>();

    private GenerateMethods(MethodDescriptor rpc, String comment, StringBuilder code) {
        this.rpc = rpc;
        this.comment = comment.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("@", "&#64;")
                .replace("*/", "*&#47;");
        this.code = code;
    }

    /** The arguments are the package's directories for the generated and for the hand-written classes. */
    public static void main(String[] args) throws IOException {
        Map<String, String> comments = ProtoComments.contract();
        Map<String, StringBuilder> classes = new TreeMap<>();
        for (var service : RegistryServices.ALL) {
            var schema = (ProtoServiceDescriptorSupplier) service.getSchemaDescriptor();
            for (MethodDescriptor rpc : schema.getServiceDescriptor().getMethods()) {
                for (String option : rpc.getOptions().getExtension(Annotations.javaSdk)) {
                    Matcher parts = OPTION.matcher(option);
                    if (!parts.matches()) {
                        throw new IllegalArgumentException(
                                rpc.getName() + ": java_sdk must look like peers.get(id).peer, but is " + option);
                    }
                    StringBuilder code = classes.computeIfAbsent(parts.group(1), name -> new StringBuilder());
                    new GenerateMethods(rpc, comments.get(rpc.getFullName()), code)
                            .addForms(parts.group(2), parts.group(3), parts.group(4));
                }
            }
        }
        Path directory = Files.createDirectories(Path.of(args[0]));
        for (Map.Entry<String, StringBuilder> each : classes.entrySet()) {
            String api = capitalize(each.getKey()) + "Api";
            boolean isHandWritten = Files.exists(Path.of(args[1], api + ".java"));
            String name = isHandWritten ? capitalize(each.getKey()) + "Methods" : api;
            String template = IMPORTS + (isHandWritten ? SUPERCLASS : API) + BODY;
            Files.writeString(
                    directory.resolve(name + ".java"), template.formatted(name, each.getKey(), each.getValue()));
        }
    }

    /** Adds all forms of one method. The result field is null if it returns the whole response. */
    private void addForms(String name, String fields, String resultField) {
        Descriptor request = rpc.getInputType();
        if (fields.equals("request")) {
            addParameter(request.getName(), "request");
            addCall(name, "request", resultField);
            return;
        }
        StringBuilder builder = new StringBuilder(request.getName() + ".newBuilder()");
        for (String fieldName : fields.isEmpty() ? List.<String>of() : List.of(fields.split(", "))) {
            builder.append(addParameter(field(request, fieldName)));
        }
        if (!fields.isEmpty() && request.findFieldByName("options") != null) {
            // This form calls the one with options, so that a test fake needs to override only that.
            String call = "(" + String.join(", ", arguments) + ", MutationOptions.getDefaultInstance())";
            String response = rpc.getOutputType().getName();
            addMethod(response, name, name + call);
            addMethod("CompletableFuture<" + response + ">", name + "Async", name + "Async" + call);
            builder.append(addParameter(field(request, "options")));
        }
        addCall(name, builder + ".build()", resultField);
    }

    /** Adds the blocking and the asynchronous form. */
    private void addCall(String name, String request, String resultField) {
        Descriptor response = rpc.getOutputType();
        String call = rpc.getService().getName() + "Grpc.get" + rpc.getName() + "Method(), " + request;
        String result = response.getName();
        String future = "client.callAsync(" + call + ")";
        if (resultField != null) {
            FieldDescriptor field = field(response, resultField);
            result = typeOf(field);
            if (response.findFieldByName("next_cursor") != null) {
                String record = field.getMessageType().getName();
                String pages = "client.pages(" + call + ")";
                addMethod("Stream<" + record + ">", name, pages + ".records(" + record + ".class)");
                addMethod(
                        "CompletableFuture<" + result + ">",
                        name + "Async",
                        pages + ".recordsAsync(" + record + ".class)");
                return;
            }
            String getter = "get" + capitalize(field.getJsonName()) + (field.isRepeated() ? "List" : "");
            future = "client.callAndMap(" + call + ", " + response.getName() + "::" + getter + ")";
        }
        addMethod(result, name, "Blocking.await(" + name + "Async(" + String.join(", ", arguments) + "))");
        addMethod("CompletableFuture<" + result + ">", name + "Async", future);
    }

    private void addMethod(String result, String name, String expression) {
        code.append(METHOD.formatted(comment, result, name, String.join(", ", parameters), expression));
    }

    /** Adds the parameter for a field, and returns the call of the builder that sets it. */
    private String addParameter(FieldDescriptor field) {
        String name = field.getJsonName();
        String type = typeOf(field);
        boolean isDuration = type.equals("com.google.protobuf.Duration");
        addParameter(isDuration ? "java.time.Duration" : type, name);
        String value = isDuration ? "com.google.protobuf.util.Durations.fromMillis(" + name + ".toMillis())" : name;
        return (field.isRepeated() ? ".addAll" : ".set") + capitalize(name) + "(" + value + ")";
    }

    private void addParameter(String type, String name) {
        parameters.add(type + " " + name);
        arguments.add(name);
    }

    private static FieldDescriptor field(Descriptor message, String name) {
        FieldDescriptor field = message.findFieldByName(name);
        if (field == null) {
            throw new IllegalArgumentException("java_sdk: " + message.getName() + " has no field " + name);
        }
        return field;
    }

    private static String typeOf(FieldDescriptor field) {
        String type = switch (field.getJavaType()) {
            case STRING -> "String";
            case LONG -> field.isRepeated() ? "Long" : "long";
            case MESSAGE ->
                field.getMessageType().getFullName().replace("meshkit.v1.", "").replace("google.", "com.google.");
            default -> throw new IllegalArgumentException("java_sdk does not support the type of " + field);
        };
        return field.isRepeated() ? "List<" + type + ">" : type;
    }

    private static String capitalize(String name) {
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }
}
