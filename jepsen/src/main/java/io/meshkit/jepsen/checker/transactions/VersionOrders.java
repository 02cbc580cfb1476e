package io.meshkit.jepsen.checker.transactions;

import com.google.gson.JsonElement;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Findings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Infers the order of the appends to each list in a history of list-append transactions. The order is the longest read
 * of the list, and every other read must be a prefix of it. The constructor also reports anomalies that need no
 * dependency graph, such as reads of a failed transaction's appends (Adya's G1a) or of only some of a transaction's
 * appends (G1b). Not thread-safe.
 */
final class VersionOrders {
    record Element(String key, JsonElement value) {}

    private final Map<Element, Txn> writers = new HashMap<>();
    private final TreeMap<String, List<JsonElement>> appendOrders = new TreeMap<>();
    private final TreeMap<String, Txn> longestReaders = new TreeMap<>();

    VersionOrders(Findings findings, List<Txn> transactions) {
        for (Txn txn : transactions) {
            for (Txn.Step step : txn.steps()) {
                if (step instanceof Txn.Append append) {
                    Txn earlierWriter = writers.put(new Element(append.key(), append.element()), txn);
                    if (earlierWriter != null) {
                        findings.markUnknown("element " + append.element() + " of " + append.key()
                                + " is appended twice: elements must be unique");
                    }
                }
            }
        }
        for (Txn txn : transactions) {
            for (Txn.Step step : txn.steps()) {
                boolean isLongest = step instanceof Txn.Read read
                        && read.elements() != null
                        && read.elements().size() > order(read.key()).size();
                if (isLongest && step instanceof Txn.Read read && read.elements() != null) {
                    appendOrders.put(read.key(), read.elements());
                    longestReaders.put(read.key(), txn);
                }
            }
        }
        transactions.stream().filter(txn -> txn.attempt().isOk()).forEach(txn -> checkReads(findings, txn));
    }

    /** Returns the list's elements in the order in which they were appended, as far as reads show it. */
    List<JsonElement> order(String key) {
        return appendOrders.getOrDefault(key, List.of());
    }

    Iterable<String> keys() {
        return appendOrders.keySet();
    }

    @Nullable
    Txn writer(String key, JsonElement element) {
        return writers.get(new Element(key, element));
    }

    /** Checks each read, and that it equals the transaction's previous read of the list plus its own appends since. */
    private void checkReads(Findings findings, Txn txn) {
        Map<String, List<JsonElement>> expectedListsByKey = new HashMap<>();
        for (Txn.Step step : txn.steps()) {
            switch (step) {
                case Txn.Append append ->
                    expectedListsByKey.computeIfPresent(
                            append.key(), (key, list) -> withElement(list, append.element()));
                case Txn.Read read -> {
                    List<JsonElement> elements = read.elements();
                    if (elements != null) {
                        findings.count("reads", 1);
                        checkReads(findings, txn, read.key(), elements);
                        List<JsonElement> expectedElements = expectedListsByKey.put(read.key(), elements);
                        if (expectedElements != null && !expectedElements.equals(elements)) {
                            reportViolation(
                                    findings,
                                    "a transaction contradicts its own earlier reads or writes (internal)",
                                    txn,
                                    read.key() + " should be " + expectedElements + " for it, and was " + elements);
                        }
                    }
                }
            }
        }
    }

    private static List<JsonElement> withElement(List<JsonElement> list, JsonElement element) {
        List<JsonElement> extendedList = new java.util.ArrayList<>(list);
        extendedList.add(element);
        return List.copyOf(extendedList);
    }

    private void checkReads(Findings findings, Txn txn, String key, List<JsonElement> elements) {
        List<JsonElement> longestRead = order(key);
        Txn longestReader = longestReaders.get(key);
        if (longestReader != null && !longestRead.subList(0, elements.size()).equals(elements)) {
            findings.violation(
                    "two reads of one list contradict each other (incompatible order)",
                    Attempt.events(longestReader.attempt(), txn.attempt()),
                    elements + " is not a prefix of " + longestRead + " in " + key);
        }
        if (elements.size() != elements.stream().distinct().count()) {
            reportViolation(findings, "an append was applied twice", txn, key + " was " + elements);
        }
        for (JsonElement element : elements) {
            Txn writer = writer(key, element);
            if (writer == null) {
                reportViolation(
                        findings,
                        "a read returned an element that was never written",
                        txn,
                        "no transaction appended " + element + " to " + key);
            } else if (writer.attempt().isFail()) {
                findings.violation(
                        "a read saw the write of a failed transaction (G1a)",
                        Attempt.events(writer.attempt(), txn.attempt()),
                        element + " in " + key + " was written by a rejected transaction");
            }
        }
        checkNoIntermediateRead(findings, txn, key, elements);
    }

    /** Reports a read that saw only some of another transaction's appends to the list. */
    private void checkNoIntermediateRead(Findings findings, Txn txn, String key, List<JsonElement> elements) {
        Txn writer = elements.isEmpty() ? null : writer(key, elements.getLast());
        if (writer != null
                && writer.id() != txn.id()
                && !writer.appends(key).getLast().equals(elements.getLast())) {
            findings.violation(
                    "a read saw the intermediate state of a transaction (G1b)",
                    Attempt.events(writer.attempt(), txn.attempt()),
                    key + " ends with " + elements.getLast() + ", after which the same transaction appended "
                            + writer.appends(key).getLast());
        }
    }

    private static void reportViolation(Findings findings, String description, Txn txn, String conclusion) {
        findings.violation(description, txn.attempt().events(), conclusion);
    }
}
