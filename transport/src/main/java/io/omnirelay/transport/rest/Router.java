package io.omnirelay.transport.rest;

import io.omnirelay.transport.transcoding.PathTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Matches the method and path of a REST request against {@code google.api.http} path templates, using a tree of path
 * segments. Literal segments take precedence over variables. A path may end in a custom method, which the templates
 * call a verb: {@code /peers/{id}:cordon}.
 *
 * <p>Segments are decoded after splitting, so that {@code %2F} stays inside its segment. Paths are never normalized:
 * empty segments match nothing, and {@code .} and {@code ..} are rejected however they are encoded.
 *
 * @param <T> the type of a route's target
 */
final class Router<T> {
    /** Splits a path at the last percent-encoded colon of its final segment. */
    private static final Pattern ENCODED_COLON = Pattern.compile("(.*)%3[Aa]([^/]*)");

    private final Node<T> root = new Node<>();
    private final Set<String> templates = new TreeSet<>();

    private static final class Node<T> {
        final Map<String, Node<T>> literals = new HashMap<>();
        /** The targets by custom method (empty for none), and then by HTTP method. */
        final Map<String, Map<String, T>> targets = new HashMap<>();

        @Nullable
        Node<T> variable;

        boolean matchesRemainingSegments;
    }

    /**
     * The result of a lookup.
     *
     * @param target null if the path is unknown or does not support the method
     * @param variables the decoded values, in the order of the template's variables
     * @param allowedMethods the HTTP methods of the path; empty if the path is unknown
     */
    record Match<T>(@Nullable T target, List<String> variables, Set<String> allowedMethods) {}

    /** Adds a route. Throws IllegalArgumentException if it conflicts with an existing one. */
    void add(String method, PathTemplate template, T target) {
        Node<T> node = root;
        for (PathTemplate.Segment segment : template.segments()) {
            if (!segment.variable()) {
                node = node.literals.computeIfAbsent(segment.name(), name -> new Node<>());
                continue;
            }
            if (node.variable == null) {
                node.variable = new Node<>();
                node.variable.matchesRemainingSegments = segment.rest();
            } else if (node.variable.matchesRemainingSegments != segment.rest()) {
                throw new IllegalArgumentException(
                        "a single-segment and a multi-segment variable are at the same position: " + template.text());
            }
            node = node.variable;
        }
        if (node.targets
                        .computeIfAbsent(template.verb(), verb -> new TreeMap<>())
                        .putIfAbsent(method, target)
                != null) {
            throw new IllegalArgumentException("duplicate route " + method + " " + template.text());
        }
        templates.add(template.text());
    }

    /** Returns all templates, for suggestions in error messages. */
    Set<String> templates() {
        return templates;
    }

    /**
     * Looks up the method and the raw path, which starts with a slash.
     *
     * @throws IllegalArgumentException if a segment does not decode, or is a dot segment
     */
    Match<T> find(String method, String path) {
        int colon = path.lastIndexOf(':');
        if (colon > path.lastIndexOf('/')) {
            return find(method, path.substring(0, colon), PercentDecoder.decodePath(path.substring(colon + 1)));
        }
        Match<T> match = find(method, path, "");
        Matcher encodedColon = ENCODED_COLON.matcher(path);
        if (match.target() != null || !encodedColon.matches()) {
            return match;
        }
        // Many clients encode the colon before a custom method, so try that next. If the colon were part of a resource
        // name, the lookup above would have matched.
        Match<T> verb = find(method, encodedColon.group(1), PercentDecoder.decodePath(encodedColon.group(2)));
        return verb.allowedMethods().isEmpty() ? match : verb;
    }

    private Match<T> find(String method, String path, String verb) {
        List<String> segments = new ArrayList<>();
        for (String raw : path.substring(1).split("/", -1)) {
            String segment = PercentDecoder.decodePath(raw);
            if (segment.equals(".") || segment.equals("..")) {
                throw new IllegalArgumentException("must not contain a dot segment (. or ..)");
            }
            segments.add(segment);
        }
        Set<String> allowedMethods = new TreeSet<>();
        List<String> variables = new ArrayList<>();
        T match = segments.contains("") ? null : walk(root, segments, 0, verb, method, variables, allowedMethods);
        return new Match<>(match, List.copyOf(variables), allowedMethods);
    }

    private @Nullable T walk(
            Node<T> node,
            List<String> segments,
            int index,
            String verb,
            String method,
            List<String> variables,
            Set<String> allowedMethods) {
        if (index == segments.size()) {
            Map<String, T> methods = node.targets.get(verb);
            if (methods == null) {
                return null;
            }
            allowedMethods.addAll(methods.keySet());
            return methods.get(method);
        }
        Node<T> literal = node.literals.get(segments.get(index));
        if (literal != null) {
            T match = walk(literal, segments, index + 1, verb, method, variables, allowedMethods);
            if (match != null) {
                return match;
            }
        }
        if (node.variable == null) {
            return null;
        }
        int next = node.variable.matchesRemainingSegments ? segments.size() : index + 1;
        variables.add(String.join("/", segments.subList(index, next)));
        T match = walk(node.variable, segments, next, verb, method, variables, allowedMethods);
        if (match == null) {
            variables.removeLast();
        }
        return match;
    }
}
