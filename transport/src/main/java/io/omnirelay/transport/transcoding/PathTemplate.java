package io.omnirelay.transport.transcoding;

import java.util.ArrayList;
import java.util.List;

/**
 * A parsed path template of a {@code google.api.http} rule, such as {@code /meshkit/peers/{peer.id}:cordon}.
 *
 * <p>It supports literals, {@code {field}} and {@code {field=*}} (one segment), {@code {field=**}} (all remaining
 * segments), and a custom method after the last colon.
 *
 * @param verb the custom method without its colon; empty if there is none
 */
public record PathTemplate(String text, List<Segment> segments, String verb) {
    /**
     * One segment of the path.
     *
     * @param variable whether {@code name} is a field's path rather than literal text
     * @param rest whether it is a variable that matches all remaining segments
     */
    public record Segment(String name, boolean variable, boolean rest) {}

    /** Parses a template. Throws IllegalArgumentException if it is malformed or uses an unsupported feature. */
    public static PathTemplate parse(String text) {
        if (!text.startsWith("/") || text.length() < 2) {
            throw new IllegalArgumentException("a path template must start with a slash: " + text);
        }
        int colon = text.lastIndexOf(':');
        boolean hasVerb = colon > text.lastIndexOf('/') && colon > text.lastIndexOf('}');
        String path = hasVerb ? text.substring(0, colon) : text;
        List<Segment> segments = new ArrayList<>();
        for (String part : path.substring(1).split("/", -1)) {
            if (!segments.isEmpty() && segments.getLast().rest()) {
                throw new IllegalArgumentException(
                        "a ** variable must be the last segment of a path template: " + text);
            }
            segments.add(parseSegment(part, text));
        }
        return new PathTemplate(text, List.copyOf(segments), hasVerb ? text.substring(colon + 1) : "");
    }

    private static Segment parseSegment(String part, String text) {
        if (!part.startsWith("{")) {
            if (part.isEmpty() || part.contains("*") || part.contains("{")) {
                throw new IllegalArgumentException("unsupported path template element \"" + part + "\" of " + text);
            }
            return new Segment(part, false, false);
        }
        if (!part.endsWith("}")) {
            throw new IllegalArgumentException("a path variable must span whole segments: " + text);
        }
        String variableText = part.substring(1, part.length() - 1);
        int equalsIndex = variableText.indexOf('=');
        String pattern = equalsIndex < 0 ? "*" : variableText.substring(equalsIndex + 1);
        if (!pattern.equals("*") && !pattern.equals("**")) {
            throw new IllegalArgumentException("unsupported path template element \"" + pattern + "\" of " + text);
        }
        return new Segment(
                equalsIndex < 0 ? variableText : variableText.substring(0, equalsIndex), true, pattern.equals("**"));
    }

    /** Returns the field paths of the template's variables, in order. */
    public List<String> variables() {
        return segments.stream().filter(Segment::variable).map(Segment::name).toList();
    }
}
