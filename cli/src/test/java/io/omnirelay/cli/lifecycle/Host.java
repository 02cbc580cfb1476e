package io.omnirelay.cli.lifecycle;

import io.meshkit.server.EmbeddedNode;
import io.meshkit.server.runtime.clock.NodeClock;
import io.omnirelay.pki.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A machine that has one node's files and nothing else. */
final class Host {
    private static final List<String> SETTINGS = List.of(
            "tls.reload-interval-ms=200",
            "raft.first-election-timeout-min-ms=100",
            "raft.first-election-timeout-max-ms=300",
            "journal.check-interval-ms=100");

    private final String name;
    private final Path machine;
    private final Path files;
    private @Nullable EmbeddedNode node;

    /** @param files the node's directory, inside that of the machine */
    Host(String name, Path machine, Path files) {
        this.name = name;
        this.machine = machine;
        this.files = files;
    }

    String name() {
        return name;
    }

    Path data() {
        return files.resolve("data");
    }

    /** Unpacks the files that docs/operations/deploying.md lists. */
    void receive(Path quorum) throws IOException {
        for (String file : List.of("access.yaml", "tls/ca.pem", "tls/raft-ca.pem")) {
            Trees.copy(quorum.resolve(file), machine.resolve(file));
        }
        Trees.copy(quorum.resolve(name), files);
    }

    /** @param isNew whether this is the first start of a node that was just created */
    void start(NodeClock clock, boolean isNew, String... moreSettings) throws Exception {
        List<String> settings = new ArrayList<>(SETTINGS);
        settings.addAll(List.of(moreSettings));
        if (!isNew) {
            settings.add("node.initial-state=existing");
        }
        node = new EmbeddedNode(files.resolve("server.yaml"), settings, clock);
    }

    void restart(NodeClock clock, String... moreSettings) throws Exception {
        start(clock, /* isNew= */ false, moreSettings);
    }

    EmbeddedNode node() {
        return Objects.requireNonNull(node, name + " is not running");
    }

    void stop() {
        EmbeddedNode running = node;
        node = null;
        if (running != null) {
            running.close();
        }
    }

    /** The certificate with which it calls the other members. */
    X509Certificate certificate() throws IOException, GeneralSecurityException {
        boolean hasJoined = Files.readString(files.resolve("server.yaml")).contains("tls/member.pem");
        return Pem.certificate(Files.readString(files.resolve(hasJoined ? "tls/member.pem" : "tls/raft.pem")));
    }

    /** The CAs that it trusts on any port, or tells clients to trust. */
    List<X509Certificate> trusted() throws IOException, GeneralSecurityException {
        List<X509Certificate> all = new ArrayList<>();
        for (Path file : List.of(
                machine.resolve("tls/ca.pem"),
                machine.resolve("tls/raft-ca.pem"),
                files.resolve("tls/client-ca.pem"))) {
            all.addAll(Pem.certificates(Files.readString(file)));
        }
        return all;
    }
}
