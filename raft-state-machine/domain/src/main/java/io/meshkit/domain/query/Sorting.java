package io.meshkit.domain.query;

import io.meshkit.domain.query.SortFields.Field;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The sort order that the {@code orderBy} of a List RPC requests.
 *
 * <p>Each record is encoded as bytes whose unsigned order is the requested one, so that a page compares and keeps short
 * keys instead of records. Equal records are sorted by their rows' keys, which makes the order total. Immutable.
 *
 * @param <T> the records
 */
public final class Sorting<T> {
    /** The most fields in one sort order. */
    public static final int FIELDS_MAX = 4;

    private record SortTerm<T>(Field<T> field, boolean descending) {}

    private final List<SortTerm<T>> terms;

    private Sorting(List<SortTerm<T>> terms) {
        this.terms = terms;
    }

    /** Returns the order of the rows in the table. */
    public static <T> Sorting<T> byKey() {
        return new Sorting<>(List.of());
    }

    /**
     * Parses {@code "region desc, role"}; names in lowerCamelCase or as in the proto.
     *
     * @param check collects errors; if there are any, the returned order is ignored
     */
    public static <T> Sorting<T> parse(String orderBy, SortFields<T> fields, Check check) {
        List<SortTerm<T>> terms = new ArrayList<>();
        List<String> names = new ArrayList<>();
        boolean ascending = true;
        if (orderBy.isBlank()) {
            return new Sorting<>(terms);
        }
        for (String element : orderBy.split(",", -1)) {
            String[] words = element.trim().split("\\s+");
            String name = camelCase(words[0]);
            Field<T> field = fields.find(name);
            boolean descending = words.length == 2 && words[1].equals("desc");
            check.that(
                            field != null,
                            () -> Errors.invalid(
                                    "orderBy",
                                    "the list cannot be sorted by " + Check.quote(words[0]),
                                    "Use one of: " + String.join(", ", fields.names()) + "."))
                    .that(
                            words.length == 1 || (words.length == 2 && (descending || words[1].equals("asc"))),
                            () -> Errors.invalid(
                                    "orderBy",
                                    "invalid sort order " + Check.quote(element.trim()),
                                    "Specify fields, each optionally followed by asc or desc, such as 'region desc,"
                                            + " role'."))
                    .that(!names.contains(name), () -> Errors.duplicate("orderBy", "sort field", name));
            if (!check.isClean() || field == null) {
                return new Sorting<>(List.of());
            }
            names.add(name);
            ascending &= !descending;
            terms.add(new SortTerm<>(field, descending));
        }
        check.atMost(FIELDS_MAX, terms.size(), "orderBy", "fields");
        // No sorting is needed if the fields are a prefix of the table's key.
        boolean matchesKeyOrder = ascending
                && names.size() <= fields.keyFields().size()
                && fields.keyFields().subList(0, names.size()).equals(names);
        return new Sorting<>(matchesKeyOrder ? List.of() : List.copyOf(terms));
    }

    private static String camelCase(String name) {
        StringBuilder camel = new StringBuilder();
        for (String word : name.split("_")) {
            camel.append(
                    camel.isEmpty() || word.isEmpty()
                            ? word
                            : Character.toUpperCase(word.charAt(0)) + word.substring(1));
        }
        return camel.toString();
    }

    /** Returns true if the rows are already in this order. */
    public boolean isByKey() {
        return terms.isEmpty();
    }

    /** Returns the same order for objects that contain such a record. */
    public <I> Sorting<I> adaptTo(Function<I, T> record) {
        return new Sorting<>(terms.stream()
                .map(term -> new SortTerm<I>(item -> term.field().bytes(record.apply(item)), term.descending()))
                .toList());
    }

    /** Returns the record's sort key, which is unique because it ends with the row key. */
    public byte[] sortKey(T item, byte[] rowKey) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        for (SortTerm<T> term : terms) {
            byte[] value = term.field().bytes(item);
            for (byte b : value) {
                key.write(term.descending() ? ~b : b);
            }
        }
        key.writeBytes(rowKey);
        return key.toByteArray();
    }
}
