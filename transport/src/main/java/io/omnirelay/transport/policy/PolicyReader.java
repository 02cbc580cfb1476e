package io.omnirelay.transport.policy;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.omnirelay.transport.policy.PolicyDocument.Deviation;
import io.omnirelay.transport.policy.PolicyDocument.Narrowing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Parses a transport policy document from JSON. The document restricts the transports and encodings of endpoints
 * ({@link Narrowing}) or temporarily allows more ({@link Deviation}). Unknown members and values of the wrong type are
 * returned as findings instead of being thrown, so that all mistakes can be reported at once. {@link PolicyEvaluator}
 * validates the names in the result.
 */
public final class PolicyReader {
    private static final Set<String> NARROWING_MEMBERS = Set.of("name", "transports", "encodings");
    private static final Set<String> DEVIATION_MEMBERS =
            Set.of("endpoint", "category", "transports", "encodings", "approvedBy", "reason", "expires");
    private static final Set<String> DOCUMENT_MEMBERS = Set.of("categories", "endpoints", "exceptions");

    private final List<PolicyFinding> findings = new ArrayList<>();

    private PolicyReader() {}

    /** The parsed document, and the errors found while parsing it. */
    public record Read(PolicyDocument document, List<PolicyFinding> findings) {
        public Read {
            findings = List.copyOf(findings);
        }
    }

    public static Read read(Struct json) {
        PolicyReader reader = new PolicyReader();
        return new Read(reader.readDocument(json), reader.findings);
    }

    /** Splits a comma-separated list, as used in settings. */
    public static List<String> words(String text) {
        return Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private PolicyDocument readDocument(Struct json) {
        checkMembers("", json, DOCUMENT_MEMBERS);
        return new PolicyDocument(
                readObjects(json, "categories").stream()
                        .map(this::readNarrowing)
                        .toList(),
                readObjects(json, "endpoints").stream().map(this::readNarrowing).toList(),
                readObjects(json, "exceptions").stream()
                        .map(this::readDeviation)
                        .toList());
    }

    private record Element(String path, Struct json) {}

    private Narrowing readNarrowing(Element element) {
        checkMembers(element.path(), element.json(), NARROWING_MEMBERS);
        return new Narrowing(
                readString(element, "name"),
                readStringList(element, "transports"),
                readStringList(element, "encodings"));
    }

    private Deviation readDeviation(Element element) {
        checkMembers(element.path(), element.json(), DEVIATION_MEMBERS);
        return new Deviation(
                readString(element, "endpoint"),
                readString(element, "category"),
                readStringList(element, "transports"),
                readStringList(element, "encodings"),
                readString(element, "approvedBy"),
                readString(element, "reason"),
                readString(element, "expires"));
    }

    private void checkMembers(String path, Struct json, Set<String> names) {
        Map<String, Value> members = new TreeMap<>(json.getFieldsMap());
        members.keySet().forEach(name -> {
            if (!names.contains(name)) {
                findings.add(PolicyErrors.error(
                        "malformed",
                        path.isEmpty() ? name : path + "." + name,
                        "unknown field",
                        PolicyErrors.suggest(name, new TreeSet<>(names))));
            }
        });
    }

    private List<Element> readObjects(Struct json, String name) {
        List<Element> elements = new ArrayList<>();
        Value value = json.getFieldsMap().get(name);
        if (value == null) {
            return elements;
        }
        if (value.getKindCase() != Value.KindCase.LIST_VALUE) {
            findings.add(
                    PolicyErrors.error("malformed", name, "the value is not a list", "Specify a list of objects."));
            return elements;
        }
        for (Value element : value.getListValue().getValuesList()) {
            String path = name + "[" + elements.size() + "]";
            if (element.getKindCase() != Value.KindCase.STRUCT_VALUE) {
                findings.add(PolicyErrors.error("malformed", path, "the value is not an object", ""));
            }
            elements.add(new Element(path, element.getStructValue()));
        }
        return elements;
    }

    private String readString(Element element, String name) {
        Value value = element.json().getFieldsMap().get(name);
        if (value == null) {
            return "";
        }
        if (value.getKindCase() != Value.KindCase.STRING_VALUE) {
            findings.add(PolicyErrors.error("malformed", element.path() + "." + name, "the value is not a string", ""));
        }
        return value.getStringValue();
    }

    /** Reads a list of strings, or one comma-separated string. */
    private List<String> readStringList(Element element, String name) {
        Value value = element.json().getFieldsMap().get(name);
        if (value == null || value.getKindCase() == Value.KindCase.STRING_VALUE) {
            return value == null ? List.of() : words(value.getStringValue());
        }
        List<String> items = new ArrayList<>();
        for (Value item : value.getListValue().getValuesList()) {
            items.add(item.getStringValue());
        }
        if (value.getKindCase() != Value.KindCase.LIST_VALUE || items.contains("")) {
            findings.add(notAStringList(element.path() + "." + name));
        }
        return items.stream().filter(item -> !item.isEmpty()).toList();
    }

    private static PolicyFinding notAStringList(String path) {
        return PolicyErrors.error(
                "malformed",
                path,
                "the value is not a list of non-empty strings",
                path.endsWith(".encodings")
                        ? "Specify a list such as [\"protobuf\", \"json\"]."
                        : "Specify a list such as [\"http3\", \"grpc\"].");
    }
}
