package io.omnirelay.cli.lifecycle;

import io.meshkit.jepsen.clock.FakeClock;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A JVM under libfaketime. It takes one sequence after another from a directory that it shares with other workers. */
final class Worker {
    private Worker() {}

    /** The arguments are the shared directory, the worker's number, and the nodes' base port. */
    public static void main(String[] args) throws Exception {
        var unused = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(1));
        // The nodes' threads would keep this JVM alive, and the test would wait for its time limit.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace(System.out);
            System.exit(1);
        });
        Path directory = Path.of(args[0]);
        int number = Integer.parseInt(args[1]);
        Hosts.Network network = new Hosts.Network(number, Integer.parseInt(args[2]));
        Clocks clocks = new Clocks(new FakeClock(Workers.clock(directory, number)));
        List<String> sequences = Files.readAllLines(directory.resolve(Workers.SEQUENCES));
        // On busy cores, loading the classes can take longer than a call may. This run is not one of the test's.
        run(new Sequence(0, 1, List.of(Step.SAVE)), directory.resolve("warm-up-" + number), network, clocks);
        for (int i = 0; i < sequences.size(); i++) {
            Path own = directory.resolve(Integer.toString(i));
            if (claim(own)) {
                Sequence sequence = Sequence.parse(sequences.get(i));
                Files.writeString(Workers.result(directory, i), run(sequence, own, network, clocks));
            }
        }
        System.exit(0);
    }

    private static boolean claim(Path directory) throws IOException {
        try {
            Files.createDirectory(directory);
            return true;
        } catch (FileAlreadyExistsException byAnother) {
            return false;
        }
    }

    /** Returns the failure, or an empty text. Only the files of a failure are kept. */
    private static String run(Sequence sequence, Path directory, Hosts.Network network, Clocks clocks)
            throws Exception {
        System.out.println("=== " + sequence);
        long began = System.nanoTime();
        try {
            Path files = directory.resolve("files");
            System.out.println(LifeCycle.run(sequence, files, network, clocks, LifeCycle::checkAtEnd));
            System.out.println("passed in " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms");
            DurableFiles.deleteTree(files);
            return "";
        } catch (AssertionError e) {
            e.printStackTrace(System.out);
            return e.getMessage() + "\nThe nodes' log is in worker-" + network.subnet() + ".log.";
        }
    }
}
