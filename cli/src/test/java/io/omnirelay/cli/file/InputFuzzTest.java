package io.omnirelay.cli.file;

import io.meshkit.api.RegistryException;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.meshkit.v1.TransactRequest;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.input.StructReader;
import io.omnirelay.cli.input.YamlMessageReader;
import io.omnirelay.cli.output.JsonPathTemplate;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/** The files that commands read, and the values of their options. */
public final class InputFuzzTest extends FuzzTargets {

    private static void records(Path file) {
        try (Records records = Records.open(
                List.of(file.toString()), InputStream.nullInputStream(), RecordAdapters.ALL, "", note -> {})) {
            records.forEach((kind, record) -> true);
        }
    }

    private static FuzzTarget export(String source) {
        return FuzzTarget.ofBytes(source + "-export", bytes -> {
                    try (KeyValueExport export =
                            new KeyValueExport("-", "", note -> {}).read(source, new ByteArrayInputStream(bytes))) {
                        export.documents(true).forEach((kind, record) -> true);
                        export.document("all", true);
                    }
                })
                .rejectsWith(RegistryException.class);
    }

    private static void duration(String text) {
        Texts.duration("--ttl", text);
        OptionValues.durationOrZero("--timeout", text);
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        return List.of(
                FuzzTarget.ofFile("mesh-file", InputFuzzTest::records)
                        .rejectsWith(RegistryException.class)
                        .seeds("""
 apiVersion: meshkit.io/v1
 kind: Mesh
 peers:
   - &a {id: a, role: web, meta: {labels: {k: v}}, endpoints: [{transport: grpc, address: "a:1"}]}
 shards: [{namespace: n, shardId: s, strategyId: rendezvous, ownerNodeId: a}]
 """, """
 {"apiVersion": "meshkit.io/v1", "kind": "Mesh", "peers": [{"id": "a", "role": "web"}]}
 """, """
 {"services": [{"name": "web", "id": "web-1", "address": "10.0.0.1", "port": 80, "tags": ["a"], "meta": {"k": "v"}}]}
 """),
                FuzzTarget.ofBytes(
                                "request-file",
                                bytes -> YamlMessageReader.readFile(
                                        "-", new ByteArrayInputStream(bytes), TransactRequest.newBuilder()))
                        .rejectsWith(RegistryException.class)
                        .seeds("""
 operations:
   - registerPeer: {leaseTtl: 10s, peer: {id: a, status: alive, health: {errorRate: 0.5}}}
   - patchConfig: {name: c, patch: {a: [1, null]}}
 """),
                FuzzTarget.ofText("structured-document", text -> StructReader.parse("file", text))
                        .rejectsWith(RegistryException.class)
                        .seeds("a: &a [1, 2.5, 'b', null, true]\nc: {d: *a}\n", "{\"a\": {\"b\": [1e3]}}"),
                export("consul-kv").seeds("[{\"key\": \"app/db/port\", \"value\": \"NTQzMg==\"}]"),
                export("etcd")
                        .seeds(
                                "{\"header\": {}, \"kvs\": [{\"key\": \"YXBwL3BvcnQ=\", \"value\": \"NTQzMg==\"}], \"count\": 1}"),
                FuzzTarget.ofText("duration", InputFuzzTest::duration)
                        .rejectsWith(RegistryException.class)
                        .seeds("500ms", "12h"),
                FuzzTarget.ofText("jsonpath-template", JsonPathTemplate::parse)
                        .rejectsWith(IllegalArgumentException.class)
                        .seeds("{range .peers[*]}{.id}{\"\\n\"}{end}", "{.peers[?(@.role==\"web\")].id}"));
    }
}
