package io.omnirelay.cli;

import io.meshkit.v1.BackupHeader;
import io.omnirelay.cli.mesh.records.SharedVerbs;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.backup.BackupWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** All commands that can be run, each with arguments that suit it. None of them starts or changes anything here. */
final class EveryCommand {
    /** Those that need more than {@link #typical} arguments. */
    private static final List<String> PARTICULAR = List.of(
            "mesh peers update a --zone z",
            "mesh peers label a k=v old-",
            "mesh peers drain a --yes",
            "mesh peers resume a",
            "mesh shards delete n s --yes",
            "mesh clusters update c --priority 0 --ticket t",
            "mesh shards set-status n s paused",
            "mesh shards create n --count 2",
            "mesh workers claim n a s=1 --lease 7",
            "mesh workers release n a s=2 --lease 7",
            "mesh shards rebalance approve n.1",
            "mesh shards rebalance pause n.1",
            "mesh shards rebalance resume n.1",
            "mesh shards rebalance cancel n.1 --yes",
            "mesh shards rebalance rollback n.1 --yes",
            "mesh backup restore BACKUP --dry-run",
            "mesh config patch mesh --patch {\"a\":1}",
            "mesh config put a --file TRANSACTION --format text",
            "mesh config get mesh --revision 1",
            "mesh config rollback a --to 1",
            "mesh config release a --file TRANSACTION",
            "mesh config purge a --all --force --reason r --yes",
            "mesh config create a --file TRANSACTION --format text",
            "mesh access roles create r --permission mesh.operate:CordonPeer",
            "mesh policies create p --rpc DrainPeer --require-reason",
            "mesh transact --file TRANSACTION",
            "mesh leaders renew 7",
            "mesh replication add a --from-context CONTEXT --dry-run",
            "mesh experiments start restart --no-wait --yes",
            "quorum status",
            "quorum hash",
            "quorum transfer-leadership node-2",
            "quorum repair-clock",
            "quorum snapshot",
            "quorum upgrade finalize --yes",
            "quorum ca status",
            "quorum ca fetch",
            "quorum ca rotate raft",
            "quorum members list",
            "quorum members add node-4 --host h",
            "quorum members remove node-4 --yes",
            "quorum members replace node-3 node-4 --host h --yes",
            "mesh events --kind peer --from-revision 1",
            "mesh access roles put r --permission mesh.operate:CordonPeer",
            "mesh access bindings create --principal p --role mesh.read",
            "mesh bootstrap issue-token --role gateway",
            "mesh bootstrap revoke-token j --yes",
            "mesh bootstrap revoke-certificate 4a --yes",
            "mesh access roles update r --permission mesh.operate:CordonPeer",
            "mesh access bindings update b --principal p --role mesh.read",
            "mesh quotas create n --shards-max 1",
            "mesh quotas put n --shards-max 1",
            "mesh policies update p --rpc DrainPeer --require-reason",
            "mesh policies put p --rpc DrainPeer --require-reason");

    /** Those that reach no rpc of their own. FILE is no quorum's directory. */
    private static final List<String> MORE = List.of(
            "quorum up --data FILE",
            "quorum down --data FILE",
            "quorum restart --data FILE",
            "quorum recover --data FILE --from BACKUP --dry-run",
            "quorum logs --data FILE",
            "top",
            "login",
            "logout",
            "quorum init --data FILE --host a",
            "quorum join n --data FILE --server localhost:1",
            "quorum train --data FILE",
            "mesh services bootstrap grpc-java",
            "mesh services restrict a --role r",
            "mesh shards rebalance policy restrict n --peer-role r",
            "probe run --config FILE/none",
            "probe report --data FILE",
            "mesh whoami",
            "mesh approvals review a",
            "mesh run --id a --role r FILE",
            "mesh agent --file FILE",
            "mesh lock a FILE",
            "quorum link --data FILE",
            "quorum ca renew-admin --data FILE",
            "mesh clusters failback --yes",
            "mesh shards rebalance watch n.1",
            "mesh config edit a",
            "mesh config diff a",
            "mesh config copy a --from b --revision 1",
            "mesh config sync a --out FILE.synced --once",
            "mesh config import --from etcd FILE",
            "context create a CONTEXT",
            "context refresh",
            "context use none",
            "context delete none",
            "version",
            "mesh config validate --format poor",
            "mesh import MESH",
            "mesh apply MESH",
            "mesh diff MESH",
            "mesh access grant a --as reader --context-out FILE",
            "mesh access show a",
            "mesh access end a --yes",
            "mesh access who CordonPeer",
            "mesh access restore FILE/none",
            "mesh export",
            "mesh backup save FILE.backup",
            "mesh backup list BACKUP",
            "mesh config restore mesh BACKUP --yes",
            "mesh backup status BACKUP",
            "mesh backup verify BACKUP",
            "mesh audit verify",
            "mesh audit export",
            "mesh bootstrap join --server localhost:1 --out FILE",
            "mesh bootstrap renew FILE",
            // It would run until somebody ends it.
            "console --port 70000",
            "doctor --data FILE",
            "completion bash");

    /**
     * @param path      its names, as {@code mesh peers list}
     * @param arguments after the program's name
     */
    record Sample(String path, CommandSpec spec, List<String> arguments) {
        String[] with(String... more) {
            // What follows the name of a wrapped program belongs to that program.
            boolean wraps = path.equals("mesh lock") || path.equals("mesh run");
            List<String> all = new ArrayList<>(arguments);
            all.addAll(all.size() - (wraps ? 1 : 0), Arrays.asList(more));
            return all.toArray(String[]::new);
        }

        @Override
        public String toString() {
            return path;
        }
    }

    private EveryCommand() {}

    /**
     * @param directory for the files that they read
     */
    static List<Sample> in(Path directory) throws IOException {
        String file = Files.writeString(directory.resolve("file"), "").toString();
        String mesh = Files.writeString(directory.resolve("mesh.yaml"), "apiVersion: meshkit.io/v1\nkind: Mesh\n")
                .toString();
        String transaction = Files.writeString(
                        directory.resolve("transaction.yaml"), "operations:\n  - cordonPeer: {id: a}\n")
                .toString();
        String backup = backup(directory).toString();
        List<String> lines = Stream.concat(PARTICULAR.stream(), MORE.stream())
                .map(line -> line.replace("TRANSACTION", transaction)
                        .replace("BACKUP", backup)
                        .replace("CONTEXT", directory.resolve("client.yaml").toString())
                        .replace("MESH", mesh)
                        .replace("FILE", file))
                .toList();
        List<Sample> samples = new ArrayList<>();
        add(Main.wholeCommandLine(Streams.ofProcess()), "", lines, samples);
        return samples;
    }

    /** Whether it calls an RPC that no other command is for. */
    static boolean isForAVerb(Sample sample) {
        return !(sample.spec().userObject() instanceof Method method
                        && method.getDeclaringClass() == SharedVerbs.class
                        && method.getName().equals("watch"))
                && MORE.stream().noneMatch(line -> (line + " ").startsWith(sample.path() + " "));
    }

    /** An empty one. */
    private static Path backup(Path directory) throws IOException {
        Path backup = directory.resolve("mesh.backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            new BackupWriter(out, BackupHeader.newBuilder().setFull(true).build()).end();
        }
        return backup;
    }

    /** What a usage line asks for, with a value that suits its label. */
    private static String typical(CommandSpec command, String path) {
        StringBuilder line = new StringBuilder(path);
        command.positionalParameters().stream()
                .filter(parameter -> parameter.arity().min() > 0)
                .forEach(parameter -> line.append(' ').append(value(parameter.paramLabel())));
        command.options().stream()
                .filter(option -> option.required() || option.longestName().equals("--yes"))
                .forEach(option -> line.append(' ')
                        .append(option.longestName())
                        .append(option.arity().max() == 0 ? "" : " " + value(option.paramLabel())));
        return line.toString();
    }

    private static String value(String label) {
        return switch (label) {
            case "N", "REVISION", "LEASE" -> "1";
            case "TIME", "DURATION" -> "10s";
            case "KEY=VALUE" -> "k=v";
            case "PLAN" -> "n.1";
            default -> "a";
        };
    }

    private static void add(CommandLine command, String path, List<String> lines, Collection<Sample> samples) {
        if (!command.getSubcommands().isEmpty()) {
            command.getSubcommands().forEach((name, child) -> {
                // An alias leads to the same command.
                if (name.equals(child.getCommandName())) {
                    add(child, (path + " " + name).strip(), lines, samples);
                }
            });
            return;
        }
        if (Program.ALL.stream().anyMatch(program -> program.name().equals(path))) {
            return;
        }
        String line = lines.stream()
                .filter(one -> (one + " ").startsWith(path + " "))
                .findFirst()
                .orElseGet(() -> typical(command.getCommandSpec(), path));
        samples.add(new Sample(path, command.getCommandSpec(), List.of(line.split(" "))));
    }
}
