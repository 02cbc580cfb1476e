package io.meshkit.server;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** BIND's dig, asking a port of this machine. */
record Dig(int port) {
    /** Its output, with single blanks. */
    String ask(String arguments) throws IOException {
        Process dig;
        try {
            dig = new ProcessBuilder(("dig -r @127.0.0.1 +time=20 -p " + port + " " + arguments).split(" "))
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            return abort("dig is not installed (Debian: bind9-dnsutils)");
        }
        return new String(dig.getInputStream().readAllBytes(), StandardCharsets.UTF_8).replaceAll("[ \t]+", " ");
    }

    List<String> answers(String question) throws IOException {
        return ask("+short " + question).lines().toList();
    }

    void await(String question, String part) throws IOException, InterruptedException {
        while (!ask(question).contains(part)) {
            Thread.sleep(50);
        }
    }
}
