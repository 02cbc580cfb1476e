package io.omnirelay.cli.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Service;
import io.omnirelay.cli.adapters.RecordAdapters;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MeshFileTest {
    private static final String HEAD = "apiVersion: meshkit.io/v1\nkind: Mesh\n";

    private static List<Message> records(String text) {
        List<Message> records = new ArrayList<>();
        try (Records file = Records.open(
                List.of("-"),
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                RecordAdapters.ALL,
                "",
                note -> {})) {
            file.forEach((kind, record) -> records.add(record));
            assertThat(records).hasSize(file.size());
        }
        return records;
    }

    private static List<String> names(String text) {
        return records(text).stream().map(RecordKinds::nameOf).toList();
    }

    @Test
    void nullIsNoText() {
        assertThatThrownBy(() -> records(HEAD + "clusters:\n  - id: n1\n    region: eu\n    owners: [null]\n"
                        + "    meta: {labels: {team: null}, annotations: {runbook: ~}}\n"))
                .hasMessageContaining("clusters[0].owners[0]")
                .hasMessageContaining("clusters[0].meta.labels.team")
                .hasMessageContaining("clusters[0].meta.annotations.runbook");
    }

    @Test
    void descriptionInABlock_losesItsLastLineBreak() {
        List<Message> records =
                records(HEAD + "services:\n  - name: s\n    description: >\n      Takes\n      orders.\n");

        assertThat(((Service) records.getFirst()).getDescription()).isEqualTo("Takes orders.");
    }

    @Test
    void fieldsDecideWhatAWordIs() {
        List<Message> records =
                records(HEAD + "clusters:\n  - {id: c, region: NO, ready: TRUE, failoverPolicy: {maxLag: 1h30m}}\n"
                        + "peers:\n  - {id: p, meshVersion: 1.10}\n");
        Cluster cluster = (Cluster) records.getFirst();
        assertThat(cluster.getRegion()).isEqualTo("NO");
        assertThat(cluster.getReady()).isTrue();
        assertThat(cluster.getFailoverPolicy().getMaxLag().getSeconds()).isEqualTo(5_400);
        assertThat(((Peer) records.getLast()).getMeshVersion()).isEqualTo("1.10");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "config: [{name: d}]\nshards: [{namespace: n, shardId: s}]\npeers: [{id: p}]\n"
                        + "clusters: [{id: b, dependencies: [a]}, {id: a}]\n",
                "shards: &all [{namespace: n, shardId: s}]\npeers: [{id: p}]\nconfig: [{name: d}]\n"
                        + "clusters: &c [{id: b, dependencies: [a]}, {id: a}]\n",
            })
    void whateverTheOrderInTheFile_eachComesAfterWhatItNeeds(String lists) {
        assertThat(names(HEAD + lists)).containsExactly("a", "b", "p", "n/s", "d");
    }

    /** As people write what many records share. */
    @Test
    void thousandsMergeOneAnchor() {
        StringBuilder text =
                new StringBuilder(HEAD + "peers:\n  - &base {id: p, role: worker, wireVersions: [a, b]}\n");
        for (int i = 0; i < 3_000; i++) {
            text.append("  - {<<: *base, id: p-").append(i).append("}\n");
        }
        List<Message> records = records(text.toString());
        assertThat(records).hasSize(3_001).allSatisfy(peer -> {
            assertThat(((Peer) peer).getRole()).isEqualTo("worker");
            assertThat(((Peer) peer).getWireVersionsList()).containsExactly("a", "b");
        });
    }

    @Test
    void jsonAndYaml_areOneFormat() {
        assertThat(names("{\"apiVersion\": \"meshkit.io\\/v1\", \"kind\": \"Mesh\", \"peers\": [{\"id\": \"p\"}]}"))
                .containsExactly("p");
        assertThatThrownBy(() ->
                        records("{\"apiVersion\": \"meshkit.io/v1\", \"kind\": \"Mesh\", \"peers\": [{\"id\": \"p\"}"))
                .hasMessageContaining("line 1");
    }
}
