package io.meshkit.bench.run.everyday;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The operations that the benchmark times, in the order in which they run. */
final class Steps {
    private static final int DNS_PORT = 30;
    private static final int AGENT_PORT = 31;
    private static final String NEWEST_FIRST = "updatedAt desc";

    /** The requests of the console's frame, from app.js and health.js. */
    private static final List<String> CONSOLE_FRAME = List.of(
            "/meshkit/access/whoami",
            "/meshkit/events?kinds=peer&kinds=cluster&kinds=rebalance_plan&kinds=replication&kinds=approval&withSummaries=true",
            "/meshkit/quorum",
            "/meshkit/quorum/members",
            "/meshkit/replication/regions");

    private Steps() {}

    /** Returns the steps that load the data, which always run. */
    static List<TimedStep> loading(MeshData.Shape shape) {
        TimedStep importing = mesh("import", "import mesh.yaml");
        return switch (shape) {
            case WIDE -> List.of(importing);
            case DEEP ->
                List.of(
                        importing,
                        http("many changes of three records", (d, http) -> Result.timed(() -> changeOften(d, http))));
        };
    }

    static List<TimedStep> all() {
        return Stream.of(files(), lists(), history(), placement(), discovery(), ChangeSteps.all(), maintenance())
                .flatMap(List::stream)
                .toList();
    }

    private static List<TimedStep> files() {
        return List.of(
                mesh("peers get (the cost of any command)", "peers get p-000007"),
                mesh("export", "export -o export.yaml"),
                mesh("apply, no change", "apply -f mesh.yaml"),
                new TimedStep("diff, one change", d -> d.omnirelay(1, "mesh", "diff", "-f", "changed.yaml")),
                mesh("apply, one change", "apply -f changed.yaml"));
    }

    private static List<TimedStep> lists() {
        return List.of(
                mesh("peers list"),
                mesh("peers list -l team=t7"),
                mesh("peers list -l \"team in (t7,t8)\"", "peers list -l", "team in (t7,t8)"),
                mesh("peers list --sort, --limit 20", "peers list --limit 20 --sort", NEWEST_FIRST),
                mesh("peers list --sort", "peers list --sort", NEWEST_FIRST),
                mesh("shards list"),
                mesh("shards list -l group=g7"),
                mesh("shards list --owner", "shards list --owner p-000007"),
                mesh("shards list --search", "shards list --search s-000777"),
                mesh("shards list -n big"),
                mesh("shards list -n big --sort", "shards list -n big --sort", NEWEST_FIRST),
                mesh("config list"),
                mesh("services list"),
                mesh("services status"),
                mesh("services resolve, large", "services resolve web"),
                mesh("leases status"),
                mesh("workers list"),
                mesh("leaders list"),
                mesh("capacity"),
                rest("peers", "/meshkit/peers?pageSize=500"),
                rest("peers, team=t7", "/meshkit/peers?labelSelector=team%3Dt7"),
                rest("peers, team in (t7,t8)", "/meshkit/peers?labelSelector=team%20in%20(t7,t8)"),
                rest("shards", "/meshkit/shards?pageSize=500"),
                rest("shards, search", "/meshkit/shards?search=s-000777"),
                rest("config", "/meshkit/config?pageSize=500"),
                rest("Prometheus targets", "/prometheus/targets"),
                http(
                        "watch of all peers, initial state",
                        (d, http) ->
                                Result.timed(() -> http.readInitialState("/meshkit/peers:watch") / 1_024 + " KiB")));
    }

    private static List<TimedStep> history() {
        TimedStep change = new TimedStep("a change by alice", d -> {
                    Files.writeString(d.file("since"), Instant.now().toString());
                    return d.omnirelay(
                            0,
                            words(
                                    "mesh --context ./alice peers label p-000007 seen=yes --ticket OPS-7 --request-id request-7"));
                })
                .after(mesh("access grant alice --as operator --context-out alice"));
        TimedStep team = new TimedStep(
                "access of a team",
                d -> d.omnirelay(
                        0,
                        words(
                                "mesh access grant team --as operator --context-out team --namespace",
                                d.data().smallNamespace())));
        return List.of(
                mesh("audit, last 20", "audit list --descending --limit 20").after(change),
                mesh("audit by record", "audit list --kind peer --name p-000007")
                        .after(change),
                mesh("audit by kind", "audit list --kind config"),
                mesh("audit by actor", "audit list --actor alice").after(change),
                new TimedStep(
                                "audit by time",
                                d -> d.omnirelay(
                                        0, words("mesh audit list --since", Files.readString(d.file("since")))))
                        .after(change),
                mesh("audit by ticket", "audit list --ticket OPS-7").after(change),
                mesh("audit by request id", "audit list --request-id request-7").after(change),
                mesh("audit by rpc", "audit list --rpc LabelPeer").after(change),
                mesh("audit, denied", "audit list --outcome denied"),
                mesh("audit verify"),
                rest("audit by actor", "/meshkit/audit?actor=alice").after(change),
                mesh("config history", "config history app-00007"),
                mesh("shards history", "shards history big s-000007"),
                mesh("shards diff"),
                mesh("shards diff --owner", "shards diff --owner p-000007"),
                mesh("shards list, team of one namespace", "--context ./team shards list")
                        .after(team),
                mesh("audit, team of one namespace", "--context ./team audit list")
                        .after(team),
                new TimedStep("doctor", d -> d.omnirelay(0, "doctor")));
    }

    private static List<TimedStep> placement() {
        TimedStep policy = mesh(
                "shards rebalance policy put big --mode manual --owners peers --peer-role store --peer-selector tier");
        TimedStep plan = new TimedStep("rebalance plan", d -> {
            Result result = d.omnirelay(0, words("mesh shards rebalance plan big"));
            // An open plan would change what the later steps do.
            d.omnirelay(0, words("mesh shards rebalance cancel big --yes"));
            return result;
        });
        return List.of(
                mesh("rebalance status", "shards rebalance status").after(policy),
                plan.after(policy),
                // With all peers, the simulation would exceed its limit on shards times nodes.
                mesh("shards simulate, three nodes", "shards simulate -n big --sim-node a --sim-node b --sim-node c"),
                mesh("peers drain --dry-run, a store", "peers drain p-000007 --dry-run")
                        .after(policy),
                console(
                                "overview",
                                "/meshkit/service-status",
                                "/meshkit/capacity",
                                "/meshkit/rebalance",
                                "/meshkit/replication",
                                "/meshkit/approvals:review",
                                "/meshkit/leases:summary",
                                "/omnirelay/control/probes",
                                "/meshkit/audit:heads?descending=true&pageSize=8&outcome=applied",
                                "/metrics")
                        .after(policy),
                console("services", "/meshkit/service-status"),
                console("shards", "/meshkit/events?kinds=shard&withSummaries=true", "/meshkit/rebalance")
                        .after(policy));
    }

    private static List<TimedStep> discovery() {
        TimedStep grpc = new TimedStep(
                "first gRPC connection",
                d -> Result.timed(() -> {
                    NewStream.warmUp(d.node());
                    return "";
                }));
        // DNS is off by default. It gets a restart of its own, so that the timed one changes no setting.
        TimedStep dns =
                new TimedStep("restart with DNS", d -> d.restartFollower("\ndns: {port: " + d.port(DNS_PORT) + "}\n"));
        return List.of(
                new TimedStep(
                                "xDS, all clusters",
                                d -> Result.timed(() -> NewStream.awaitClusters(
                                                d.node(), d.data().services()) + " clusters"))
                        .after(grpc),
                new TimedStep(
                                "xDS, endpoints of the large service",
                                d -> Result.timed(() -> NewStream.awaitEndpoints(
                                                d.node(), "web", d.data().webPeers()) + " endpoints"))
                        .after(grpc),
                new TimedStep("restart of one node", d -> d.restartFollower("")),
                new TimedStep(
                                "DNS A, service of 10",
                                d -> Dns.lookUp(d.port(DNS_PORT), d.data().smallService(), Dns.TYPE_A))
                        .after(dns),
                new TimedStep("DNS A, large service", d -> Dns.lookUp(d.port(DNS_PORT), "web", Dns.TYPE_A)).after(dns),
                new TimedStep("DNS SRV, large service", d -> Dns.lookUp(d.port(DNS_PORT), "web", Dns.TYPE_SRV))
                        .after(dns));
    }

    /** The agent starts late so that it slows no other step, and the recovery needs the quorum to be down. */
    private static List<TimedStep> maintenance() {
        TimedStep backup = mesh("backup save", "backup save mesh.backup");
        TimedStep agent = new TimedStep("Consul API, start of the agent", d -> d.startAgent(AGENT_PORT));
        TimedStep down = new TimedStep("quorum down", Deployment::stop);
        TimedStep recover =
                new TimedStep("quorum recover --no-start", d -> d.recover("mesh.backup")).after(backup, down);
        List<TimedStep> steps = new ArrayList<>(List.of(
                new TimedStep("quorum hash", d -> d.omnirelay(0, "quorum", "hash")),
                backup,
                http("REST backup", (_, http) -> http.download("/meshkit/quorum/backup")),
                mesh("backup verify", "backup verify mesh.backup").after(backup),
                mesh("backup restore --replace", "backup restore mesh.backup --replace")
                        .after(backup),
                mesh("config restore, one document", "config restore app-00008 mesh.backup --dry-run")
                        .after(backup),
                new TimedStep("backup file, KiB", d -> d.sizeKib("mesh.backup")).after(backup),
                new TimedStep("largest peak of a node's resident memory, MiB", Deployment::peakMemoryMib),
                agent,
                consul("catalog of services", "/v1/catalog/services").after(agent),
                consul("health of the large service", "/v1/health/service/web").after(agent),
                // The nodes then rewrite their files, which would slow other steps.
                mesh("config purge", "config purge app-00008 --versions 2 --reason benchmark --yes")
                        .after(ChangeSteps.ROLLBACK),
                recover,
                new TimedStep("quorum recover, start of the nodes", Deployment::startRecovered).after(recover)));
        steps.addAll(EtcdSteps.ifInstalled(down));
        return steps;
    }

    /** The last round undoes the changes, so that the records match the file again. */
    private static String changeOften(Deployment deployment, Http http) throws IOException, InterruptedException {
        int rounds = 2 * (int) (200 * deployment.data().scale());
        for (int remaining = rounds - 1; remaining >= 0; remaining--) {
            String value = remaining == 0 ? "null" : "'" + remaining + "'";
            http.send("PATCH", "/meshkit/peers/p-000007", MeshData.json("{'meta': {'labels': {'round': %s}}}", value));
            http.send("PATCH", "/meshkit/config/app-00007", MeshData.json("{'round': %s}", value));
            http.send(
                    "POST",
                    "/meshkit/shards/big/s-000007:assign",
                    MeshData.json("{'ownerNodeId': 'p-%06d'}", 7 + remaining % 2));
        }
        return 3 * rounds + " changes";
    }

    static TimedStep mesh(String command) {
        return mesh(command, command);
    }

    static TimedStep mesh(String name, String command, String... moreArguments) {
        return new TimedStep(name, d -> d.omnirelay(0, words("mesh " + command, moreArguments)));
    }

    /** Splits the command at its spaces. The further arguments may contain spaces. */
    static String[] words(String command, String... moreArguments) {
        return Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(moreArguments))
                .toArray(String[]::new);
    }

    static TimedStep rest(String name, String path) {
        return http("REST " + name, (d, http) -> http.list(path));
    }

    static TimedStep console(String page, String... paths) {
        return http(
                "console, " + page,
                (d, http) -> http.loadPage(
                        Stream.concat(CONSOLE_FRAME.stream(), Stream.of(paths)).toList()));
    }

    private static TimedStep consul(String name, String path) {
        return new TimedStep("Consul API, " + name, d -> {
            try (Http agent = Http.local(d.port(AGENT_PORT))) {
                int characters = agent.send("GET", path, "").length();
                return new Result(agent.list(path).value(), characters + " characters");
            }
        });
    }

    interface HttpAction {
        Result run(Deployment deployment, Http http) throws IOException, InterruptedException;
    }

    static TimedStep http(String name, HttpAction action) {
        return new TimedStep(name, d -> {
            try (Http http = Http.to(d.node())) {
                return action.run(d, http);
            }
        });
    }
}
