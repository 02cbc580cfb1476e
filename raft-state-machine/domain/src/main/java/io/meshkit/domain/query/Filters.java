package io.meshkit.domain.query;

import com.google.protobuf.Message;
import com.google.protobuf.ProtocolMessageEnum;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Building blocks for the filters of List RPCs. In each of them, a request field that is left empty matches every
 * record.
 */
public final class Filters {
    private static final Predicate<Object> ALL = record -> true;

    private Filters() {}

    /** Returns the filter that accepts everything; always the same instance. */
    public static Predicate<Object> all() {
        return ALL;
    }

    /**
     * Returns true if the request has no filter conditions beyond those that the scanned key range enforces.
     *
     * @param inRange the names of the request fields that the key range enforces
     */
    public static boolean isUnfiltered(Message request, String... inRange) {
        Set<String> ignoredFields = new TreeSet<>(List.of(inRange));
        ignoredFields.addAll(List.of("read", "page", "order_by"));
        return request.getAllFields().keySet().stream().allMatch(field -> ignoredFields.contains(field.getName()));
    }

    public static boolean equal(String filterValue, String value) {
        return filterValue.isEmpty() || filterValue.equals(value);
    }

    public static <E> boolean oneOf(List<E> filterValue, E value) {
        return filterValue.isEmpty() || filterValue.contains(value);
    }

    /**
     * Returns true if the id contains the search text, ignoring case.
     *
     * @param search must be in lower case
     */
    public static boolean containsIgnoringCase(String search, String id) {
        return search.isEmpty() || id.toLowerCase(Locale.ROOT).contains(search);
    }

    /** Validates the search text, and returns it in lower case. */
    public static String parseSearch(String filterValue, Check check) {
        check.text("search", filterValue, DomainLimits.TEXT_BYTES_MAX);
        return filterValue.toLowerCase(Locale.ROOT);
    }

    /** Records an error for each enum value that is unspecified or unknown to this version. */
    public static void checkKnown(String field, List<? extends ProtocolMessageEnum> values, Check check) {
        for (ProtocolMessageEnum value : values) {
            check.known(field, value);
        }
    }
}
