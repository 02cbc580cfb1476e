package io.omnirelay.cli.nativeimage;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives from a class file which of its members a native image must keep for reflection and JNI, so that a new message
 * or Netty handler needs no registration. picocli's annotation processor does the same for the commands. The single
 * classes that libraries look up by name are listed in this module's resources, in {@code META-INF/native-image}.
 *
 * <p>Classes are given by their internal names, such as {@code io/meshkit/v1/Peer$Builder}.
 */
final class NativeMetadata {
    private static final Pattern PROTOBUF_TYPES =
            Pattern.compile("com/google/protobuf/(GeneratedMessage(\\$Builder)?|ProtocolMessageEnum)");

    /** The methods with which protobuf accesses a field by its descriptor. Others would only enlarge the binary. */
    private static final Pattern PROTOBUF_ACCESSORS =
            Pattern.compile("(get|set|has|add|clear)[A-Z].*(?<!OrBuilder|BuilderList)|newBuilder|valueOf");

    /** Netty inspects a handler's methods and type arguments to decide which events it gets. */
    private static final Pattern HANDLERS = Pattern.compile("io/netty/channel/ChannelHandler");

    private static final Pattern WITH_FIELD_OFFSETS =
            Pattern.compile("io/netty/.*/jctools/queues/.*(Fields?|Node|NodeRef)|io/netty/util/internal/RefCnt"
                    + "|com/google/common/util/concurrent/AbstractFutureState(\\$Waiter)?");

    private static final Pattern JSON_PATH_FUNCTIONS =
            Pattern.compile("com/jayway/jsonpath/internal/function/PathFunction");

    /** BoringSSL calls back into these classes and their subclasses. */
    private static final Pattern TLS_CALLBACKS =
            Pattern.compile("io/netty/internal/tcnative/.*|io/netty/handler/codec/quic/BoringSSL.*(Task|Callback)");

    private final Map<String, Optional<ClassModel>> classes = new HashMap<>();

    /** Returns the class's entry for reflect-config.json, if it needs one. */
    Optional<JsonObject> reflection(String type) {
        JsonObject entry;
        if (isSubtype(type, PROTOBUF_TYPES)) {
            entry = entry(type);
            entry.add("methods", accessors(type));
        } else if (isSubtype(type, HANDLERS)) {
            entry = entry(type, "queryAllPublicMethods");
        } else if (isSubtype(type, JSON_PATH_FUNCTIONS)) {
            entry = entry(type, "allDeclaredConstructors");
        } else if (WITH_FIELD_OFFSETS.matcher(type).matches()) {
            entry = entry(type, "allDeclaredFields");
        } else {
            return Optional.empty();
        }
        // Conditions omit unused classes but slow down the analysis, and nearly all of the API is used.
        if (!type.startsWith("io/meshkit/v1/") && !type.startsWith("io/omnirelay/mesh/")) {
            JsonObject condition = new JsonObject();
            condition.add("typeReachable", entry.get("name"));
            entry.add("condition", condition);
        }
        return Optional.of(entry);
    }

    /** Returns the class's entry for jni-config.json, if it needs one. */
    Optional<JsonObject> jni(String type) {
        return isSubtype(type, TLS_CALLBACKS)
                ? Optional.of(entry(type, "allDeclaredConstructors", "allDeclaredMethods", "allDeclaredFields"))
                : Optional.empty();
    }

    private static JsonObject entry(String type, String... flags) {
        JsonObject entry = new JsonObject();
        entry.addProperty("name", type.replace('/', '.'));
        for (String flag : flags) {
            entry.addProperty(flag, true);
        }
        return entry;
    }

    private JsonArray accessors(String type) {
        JsonArray accessors = new JsonArray();
        for (MethodModel method : read(type).orElseThrow().methods()) {
            String name = method.methodName().stringValue();
            if (method.flags().has(AccessFlag.PUBLIC)
                    && !method.flags().has(AccessFlag.BRIDGE)
                    && PROTOBUF_ACCESSORS.matcher(name).matches()) {
                JsonArray parameters = new JsonArray();
                method.methodTypeSymbol().parameterList().forEach(parameter -> parameters.add(typeName(parameter)));
                JsonObject accessor = new JsonObject();
                accessor.addProperty("name", name);
                accessor.add("parameterTypes", parameters);
                accessors.add(accessor);
            }
        }
        return accessors;
    }

    private static String typeName(ClassDesc type) {
        if (type.isArray()) {
            return typeName(type.componentType()) + "[]";
        }
        return type.isPrimitive() ? type.displayName() : type.packageName() + "." + type.displayName();
    }

    private boolean isSubtype(String type, Pattern supertypes) {
        return supertypes.matcher(type).matches()
                || read(type).stream()
                        .flatMap(model -> Stream.concat(model.superclass().stream(), model.interfaces().stream()))
                        .anyMatch(parent -> isSubtype(parent.asInternalName(), supertypes));
    }

    /** Returns empty for a class of an optional library that is not installed. */
    private Optional<ClassModel> read(String type) {
        return classes.computeIfAbsent(type, name -> {
            try (InputStream in = NativeMetadata.class.getResourceAsStream("/" + name + ".class")) {
                return in == null
                        ? Optional.empty()
                        : Optional.of(ClassFile.of().parse(in.readAllBytes()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
