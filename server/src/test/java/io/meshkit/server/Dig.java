package io.meshkit.server;

import static org.junit.jupiter.api.Assumptions.abort;

import io.meshkit.process.ExternalPrograms;
import io.meshkit.testing.Await;
import java.io.IOException;
import java.util.List;

/** BIND's dig, asking a port of this machine. */
public record Dig(int port) {
    /** Its output, with single blanks. */
    public String ask(String arguments) throws IOException, InterruptedException {
        ExternalPrograms.Outcome dig = ExternalPrograms.tryRun(
                List.of(("dig -r @127.0.0.1 +time=20 -p " + port + " " + arguments).split(" ")), "");
        if (dig.output().startsWith("Cannot run program")) {
            return abort("dig is not installed (Debian: bind9-dnsutils)");
        }
        return dig.output().replaceAll("[ \t]+", " ");
    }

    List<String> answers(String question) throws IOException, InterruptedException {
        return ask("+short " + question).lines().toList();
    }

    public void await(String question, String part) throws IOException, InterruptedException {
        Await.every(50).until(() -> ask(question), answer -> answer.contains(part));
    }
}
