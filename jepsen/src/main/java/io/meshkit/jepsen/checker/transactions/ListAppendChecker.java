package io.meshkit.jepsen.checker.transactions;

import com.google.gson.JsonElement;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Counterexample;
import io.meshkit.jepsen.checker.EventFormatter;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.transactions.TxnGraph.Edge;
import io.meshkit.jepsen.checker.transactions.TxnGraph.Reason;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that the transactions of a fault test's history, which read and append to lists, are strictly serializable. It
 * infers the dependencies between the transactions from the lists that they read, adds their real-time order, and
 * reports cycles in the resulting graph.
 *
 * <p>Source: K. Kingsbury, P. Alvaro, Elle: Inferring isolation anomalies from experimental observations, 2020.
 */
public final class ListAppendChecker extends Checker {
    private static final String TRANSACTIONS = "transactions";

    public ListAppendChecker() {
        super("strict-serializable", TRANSACTIONS);
    }

    @Override
    protected void check(History history, Findings findings) {
        List<Txn> transactions = new ArrayList<>();
        for (Attempt attempt : Attempt.fromHistory(history)) {
            if (attempt.opName().equals("txn")) {
                transactions.add(Txn.parse(transactions.size(), attempt));
            }
        }
        VersionOrders orders = new VersionOrders(findings, transactions);
        // VersionOrders has derived each key's append order and counted the reads. Without reads nothing can be
        // checked, so no transactions are counted, which makes the verdict inconclusive.
        if (findings.getCount("reads") > 0) {
            findings.count(
                    TRANSACTIONS,
                    transactions.stream().filter(txn -> txn.attempt().isOk()).count());
        }
        TxnGraph graph = buildGraph(transactions, orders);
        findings.count("edges", graph.edgeCount());
        TxnCycles cycles = new TxnCycles(graph);
        for (Set<Integer> component : graph.components()) {
            reportCycle(findings, transactions, cycles.findMostSevere(component));
        }
    }

    private static TxnGraph buildGraph(List<Txn> transactions, VersionOrders orders) {
        TxnGraph graph = new TxnGraph(transactions.size());
        for (String key : orders.keys()) {
            addWriteEdges(graph, key, orders);
        }
        for (Txn txn : transactions) {
            if (txn.attempt().isOk()) {
                // An external read precedes the transaction's own appends to the same key.
                txn.externalReads().forEach(read -> addReadEdges(graph, transactions, txn, read, orders));
            }
        }
        addRealTimeEdges(graph, transactions);
        return graph;
    }

    /** Adds a write-write (WW) edge between the writers of consecutive elements of the key's list. */
    private static void addWriteEdges(TxnGraph graph, String key, VersionOrders orders) {
        List<JsonElement> order = orders.order(key);
        for (int i = 1; i < order.size(); i++) {
            Txn predecessor = orders.writer(key, order.get(i - 1));
            Txn successor = orders.writer(key, order.get(i));
            if (predecessor != null && successor != null) {
                graph.add(
                        predecessor.id(),
                        successor.id(),
                        Reason.WW,
                        "appended " + order.get(i - 1) + " to " + key + " before " + order.get(i) + " was");
            }
        }
    }

    /**
     * Adds a write-read (WR) edge from the last append read, and read-write (RW) edges to appends that the read missed.
     */
    private static void addReadEdges(
            TxnGraph graph, List<Txn> transactions, Txn reader, Txn.Read read, VersionOrders orders) {
        List<JsonElement> elementsRead = read.elements();
        if (elementsRead == null) {
            return;
        }
        String key = read.key();
        if (!elementsRead.isEmpty()) {
            Txn writer = orders.writer(key, elementsRead.getLast());
            if (writer != null) {
                graph.add(
                        writer.id(),
                        reader.id(),
                        Reason.WR,
                        "appended " + elementsRead.getLast() + " to " + key + ", which was read");
            }
        }
        List<JsonElement> order = orders.order(key);
        if (elementsRead.size() < order.size()) {
            Txn nextWriter = orders.writer(key, order.get(elementsRead.size()));
            if (nextWriter != null) {
                graph.add(
                        reader.id(),
                        nextWriter.id(),
                        Reason.RW,
                        describeMissedAppend(key, elementsRead, order.get(elementsRead.size())));
            }
            return;
        }
        // The read saw the longest known list, so it precedes every successful append that no read has seen.
        for (Txn other : transactions) {
            if (!other.attempt().isOk()) {
                continue;
            }
            for (JsonElement element : other.appends(key)) {
                if (!order.contains(element)) {
                    graph.add(reader.id(), other.id(), Reason.RW, describeMissedAppend(key, elementsRead, element));
                }
            }
        }
    }

    private static String describeMissedAppend(String key, List<JsonElement> elementsRead, JsonElement element) {
        String end = elementsRead.isEmpty() ? "empty" : "up to " + elementsRead.getLast();
        return "read " + key + " " + end + ", without the " + element + " that was appended";
    }

    /** Adds real-time edges, omitting those that follow by transitivity. */
    private static void addRealTimeEdges(TxnGraph graph, List<Txn> transactions) {
        TreeMap<Integer, Txn> calls = new TreeMap<>();
        TreeMap<Integer, Txn> returns = new TreeMap<>();
        for (Txn txn : transactions) {
            if (txn.attempt().isFail()) {
                continue;
            }
            calls.put(txn.attempt().operation().callPosition(), txn);
            if (txn.attempt().isOk()) {
                returns.put(txn.attempt().operation().returnPosition(), txn);
            }
        }
        TreeMap<Integer, Txn> callsAndReturns = new TreeMap<>(calls);
        callsAndReturns.putAll(returns);
        List<Txn> latestCompleted = new ArrayList<>();
        callsAndReturns.forEach((position, txn) -> {
            if (position == txn.attempt().operation().callPosition()) {
                latestCompleted.forEach(predecessor ->
                        graph.add(predecessor.id(), txn.id(), Reason.REALTIME, "had returned before the next began"));
            } else {
                latestCompleted.removeIf(predecessor -> predecessor.attempt().precedes(txn.attempt()));
                latestCompleted.add(txn);
            }
        });
    }

    private static void reportCycle(Findings findings, List<Txn> transactions, TxnCycles.Cycle cycle) {
        List<String> lines = new ArrayList<>();
        List<Long> indexes = new ArrayList<>();
        for (Edge edge : cycle.edges()) {
            Attempt attempt = transactions.get(edge.from()).attempt();
            Event reportedEvent = attempt.completion() == null ? attempt.invocation() : attempt.completion();
            lines.add("T" + edge.from() + " = " + EventFormatter.format(reportedEvent));
            indexes.add(attempt.invocation().index());
        }
        for (Edge edge : cycle.edges()) {
            lines.add("T" + edge.from() + " before T" + edge.to() + ": T" + edge.from() + " " + edge.explanation()
                    + " (" + edge.reason().name().toLowerCase(java.util.Locale.ROOT) + ")");
        }
        lines.add("⇒ each of them would have to come before itself");
        findings.violation(new Counterexample("transactions in a cycle (" + cycle.name() + ")", lines, indexes));
    }
}
