package io.meshkit.bench.run.everyday;

import io.meshkit.bench.systems.SystemKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** The steps that time a snapshot of the same records in a single etcd member, for comparison with a backup. */
final class EtcdSteps {
    private static final int CLIENT_PORT = 40;
    private static final int PEER_PORT = 41;
    /** etcd's default limit. */
    private static final int OPERATIONS_PER_TRANSACTION = 128;

    private EtcdSteps() {}

    /** Returns no steps unless etcd and etcdctl are on the PATH. */
    static List<TimedStep> ifInstalled(TimedStep quorumDown) {
        if (!SystemKind.isOnPath("etcd") || !SystemKind.isOnPath("etcdctl")) {
            return List.of();
        }
        TimedStep save = etcdctl("etcdctl snapshot save, same records", "snapshot", "save", "etcd.db")
                .after(quorumDown, new TimedStep("start of etcd", d -> Result.timed(() -> startAndFill(d))));
        return List.of(
                save,
                etcdctl("etcdctl snapshot status", "snapshot", "status", "etcd.db")
                        .after(save),
                etcdctl(
                                "etcdctl snapshot restore, one member",
                                "snapshot",
                                "restore",
                                "etcd.db",
                                "--data-dir=etcd-restored")
                        .after(save),
                new TimedStep("etcd snapshot, KiB", d -> d.sizeKib("etcd.db")).after(save));
    }

    private static TimedStep etcdctl(String name, String... arguments) {
        return new TimedStep(name, d -> d.run(0, List.of("etcdctl", "--endpoints=" + url(d, CLIENT_PORT)), arguments));
    }

    private static String url(Deployment deployment, int portOffset) {
        return "http://127.0.0.1:" + deployment.port(portOffset);
    }

    private static String startAndFill(Deployment deployment) throws IOException, InterruptedException {
        String client = url(deployment, CLIENT_PORT);
        String peer = url(deployment, PEER_PORT);
        List<String> command = List.of(
                "etcd",
                "--data-dir=etcd",
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer);
        List<String> puts = new ArrayList<>();
        deployment
                .data()
                .records()
                .forEach((section, records) -> records.forEach(record -> puts.add(MeshData.json(
                        "{'requestPut': {'key': '%s', 'value': '%s'}}",
                        base64("/" + section + "/" + puts.size()), base64(record)))));
        try (Http etcd = Http.local(deployment.port(CLIENT_PORT))) {
            deployment.startHelper("etcd", command, () -> etcd.answersWith("/health", "true"));
            for (int from = 0; from < puts.size(); from += OPERATIONS_PER_TRANSACTION) {
                List<String> batch = puts.subList(from, Math.min(puts.size(), from + OPERATIONS_PER_TRANSACTION));
                etcd.send("POST", "/v3/kv/txn", "{\"success\": [" + String.join(",", batch) + "]}");
            }
        }
        return puts.size() + " keys";
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
