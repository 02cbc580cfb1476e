package io.omnirelay.cli.quorum;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.Authority;
import io.meshkit.v1.AuthorityServiceGrpc;
import io.meshkit.v1.GetServerTrustRequest;
import io.meshkit.v1.ListAuthoritiesRequest;
import io.meshkit.v1.ListAuthoritiesResponse;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.doctor.IssuerChecks;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.quorum.files.AdminCertificate;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.OffSiteReminder;
import io.omnirelay.pki.AuthorityFile;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum ca}: shows and rotates the certificate authorities of a running quorum (the cluster of
 * registry servers). It also updates a client's CA file, and renews the administrator's certificate.
 */
@Command(
        name = "ca",
        description = "The quorum's certificate authorities: shows and rotates them while it runs.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
final class CaCommand {
    private record Row(String node, Authority authority) {}

    private static final TextTable<Row> TABLE = TextTable.<Row>builder()
            .text("NODE", Row::node)
            .text("CA", row -> row.authority().getSubject())
            .text("EXPIRES", row -> Timestamps.toString(row.authority().getExpiresAt()))
            .text("ISSUES", row -> row.authority().getIssues() ? "yes" : "no")
            .text("IN-USE", row -> row.authority().getInUse() ? "yes" : "no")
            .build();

    @ParentCommand
    QuorumCommand quorum;

    static ListAuthoritiesResponse list(Session session) {
        return session.call(
                AuthorityServiceGrpc.getListAuthoritiesMethod(), ListAuthoritiesRequest.getDefaultInstance());
    }

    @Command(description = "Shows the CAs that each member trusts, and those that it issues certificates with.")
    int status() {
        try (Session session = quorum.session()) {
            ListAuthoritiesResponse response = list(session);
            Streams streams = quorum.streams();
            switch (quorum.global().format()) {
                case JSON -> streams.out().println(Json.indented(response));
                case YAML -> streams.out().print(Json.yamlWithDefaults(response));
                case TABLE -> {
                    TextTable<Row>.Printer printer = TABLE.printer(streams);
                    response.getMembersList()
                            .forEach(member -> member.getAuthoritiesList()
                                    .forEach(item -> printer.add(new Row(member.getNode(), item))));
                    printer.finish();
                    // Print the findings that are not OK (WELL) as notes.
                    IssuerChecks.check(response).stream()
                            .filter(finding -> finding.result() != Finding.Result.WELL)
                            .forEach(finding -> streams.err().println("note: " + Visible.escapeLine(finding.toLine())));
                }
            }
        }
        return 0;
    }

    @Command(
            description = "Replaces a CA without downtime. Repeat the command until it exits with 0.",
            footer = {
                "",
                "It exits with 6 while it waits for workloads or clients. Unused join tokens stop working when",
                "the client CA or the member CA is rotated."
            })
    int rotate(
            @Parameters(paramLabel = "CA", description = "client, workload, member or raft.") String name,
            @Option(names = "--clients-ready", description = "Confirms that all clients have their new files.")
                    boolean clientsReady,
            @Option(names = "--force", description = "Do not wait for workloads to renew their certificates.")
                    boolean force,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "Why, for the audit history.")
                    String reason)
            throws IOException, InterruptedException {
        CaRotationRun.Kind kind = Stream.of(CaRotationRun.Kind.values())
                .filter(item -> item.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> RegistryException.invalid(
                        "CA: '" + name + "' is not a CA of the quorum", "Specify client, workload, member or raft."));
        try (Session session = quorum.session()) {
            new CaRotationRun(session, layout(), kind, quorum.streams(), clientsReady, force, reason).run();
        }
        return printResult("the " + kind + " CA was rotated");
    }

    @Command(
            description = "Replaces the CA file of a context with the CAs of the quorum's servers."
                    + " Works with any credential.")
    int fetch() throws IOException {
        try (Session session = quorum.session()) {
            Path file = session.context().ca();
            String pem = session.call(
                            AuthorityServiceGrpc.getGetServerTrustMethod(), GetServerTrustRequest.getDefaultInstance())
                    .getServerTrust();
            if (file == null || pem.isEmpty()) {
                return printResult("there is no CA file to update");
            }
            boolean hasChanged = !Files.readString(file).equals(pem);
            AuthorityFile.replace(file, pem);
            if (hasChanged) {
                // Remind the operator to update the off-site copy of the quorum's keys.
                OffSiteReminder.printIfHasKeys(layout(), quorum.streams().err());
            }
            return printResult(file + " has the quorum's current CAs");
        }
    }

    @Command(
            name = "renew-admin",
            description =
                    "Renews the administrator's certificate with a new key, even if it has expired. Needs tls/ca.key.")
    int renewAdmin() throws IOException {
        X509Certificate certificate = new AdminCertificate(
                        layout(), Session.load(quorum.resolveContext().requireReadable()))
                .renew();
        quorum.streams().err().println(OffSiteReminder.changed(layout()));
        return printResult("the administrator's certificate is valid until "
                + certificate.getNotAfter().toInstant());
    }

    private Layout layout() {
        return Layout.of(quorum.resolveContext().directory());
    }

    private int printResult(String result) {
        Format format = quorum.global().format();
        quorum.streams()
                .out()
                .print(
                        format == Format.TABLE
                                ? result + "\n"
                                : Json.format(format, new Inline(Mapping.of("result", result))));
        return 0;
    }
}
