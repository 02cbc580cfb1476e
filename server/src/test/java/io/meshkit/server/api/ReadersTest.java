package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.leadership.LeadershipKind;
import io.meshkit.domain.policies.ApprovalKind;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.VerbKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Who can read what, as docs/reference/api.md has it: made from the contract. */
class ReadersTest {
    private static final Path PAGE = Path.of("../docs/reference/api.md");

    @Test
    void tableOfThePage_isThatOfTheContract() throws Exception {
        Map<String, TreeSet<String>> verbs = new TreeMap<>(Comparator.reverseOrder());
        for (Rpc verb : Contract.rpcs()) {
            if (verb.kind() == VerbKind.VERB_KIND_READ || verb.kind() == VerbKind.VERB_KIND_WATCH) {
                verbs.computeIfAbsent(
                                RpcRule.scopeName(verb.scope()) + " | " + narrowing(verb), unused -> new TreeSet<>())
                        .add(verb.name());
            }
        }
        StringBuilder table = new StringBuilder("| needs | can be narrowed to | verbs |\n|---|---|---|\n");
        verbs.forEach((row, names) -> table.append("| ")
                .append(row)
                .append(" | ")
                .append(String.join(", ", names))
                .append(" |\n"));

        assertThat(Files.readString(PAGE)).contains(table);
    }

    private static String narrowing(Rpc verb) {
        Descriptor request = verb.requestPrototype().getDescriptorForType();
        RecordKind<?> kind = verb.recordKind().orElse(null);
        boolean lists = verb.kind() == VerbKind.VERB_KIND_READ && verb.name().startsWith("List");
        StringJoiner by = new StringJoiner(", ").setEmptyValue("nothing");
        if (kind == null ? request.findFieldByName("namespace") != null : kind.hasNamespace()) {
            by.add("namespaces");
        }
        if (kind == null ? lists && request.findFieldByName("cluster_id") != null : kind.hasCluster()) {
            by.add("clusters");
        }
        if (kind == null ? Set.of("ListPeers", "WatchPeers").contains(verb.name()) : kind.hasPeerRole()) {
            by.add("peer roles");
        }
        if (kind == ConfigKind.CONFIG
                || Set.of("ListConfigHistory", "WatchConfig").contains(verb.name())) {
            by.add("config documents");
        }
        if (kind == LeadershipKind.LEADERSHIP || verb.name().equals("WatchLeaderships")) {
            by.add("locks");
        }
        if ((kind != null && kind != ApprovalKind.APPROVAL)
                || lists && request.findFieldByName("label_selector") != null) {
            by.add("labels");
        }
        return by.toString();
    }
}
