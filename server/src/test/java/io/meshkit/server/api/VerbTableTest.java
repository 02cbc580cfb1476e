package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of RPCs in {@code docs/reference/api.md} is what the protos say. */
class VerbTableTest {
    private static final Path PAGE = Path.of("../docs/reference/api.md");
    private static final String HEAD = "| gRPC | REST | scope | kind |\n|---|---|---|---|\n";

    /** Open to any caller that presents the credential that they are about. */
    private static final Map<String, String> OF_CREDENTIALS = Map.of(
            "Join",
            "a join token",
            "RenewCertificate",
            "a workload certificate",
            "ListSharedCredentials",
            "the nodes of other regions",
            "ListReleaseReports",
            "the nodes of other regions",
            "SaveBackup",
            "mesh.admin, or mesh.read without tokens",
            "ListPurgedContent",
            "mesh.admin or the nodes of other regions");

    @Test
    void table_isWhatTheProtosSay() throws Exception {
        String page = Files.readString(PAGE);
        int from = page.indexOf(HEAD) + HEAD.length();
        int to = page.indexOf("\n\n", from) + 1;
        String wanted = Contract.rpcs().stream().map(VerbTableTest::row).collect(Collectors.joining());
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(PAGE, page.substring(0, from) + wanted + page.substring(to));
            return;
        }
        assertThat(page.substring(from, to))
                .as("rewrite it with -Dtest.jvm.args=-Dgolden.update=true, and look at who may what")
                .isEqualTo(wanted);
    }

    private static String row(Rpc verb) {
        return "| `%s.%s` | %s | %s | %s |%n"
                .formatted(
                        Objects.requireNonNull(verb.method().getServiceName()).replaceFirst(".*\\.", ""),
                        verb.name(),
                        paths(verb),
                        caller(verb),
                        verb.kind().name().substring("VERB_KIND_".length()).toLowerCase(Locale.ROOT));
    }

    private static String caller(Rpc verb) {
        return OF_CREDENTIALS.getOrDefault(
                verb.name(),
                // The handler of GetConfigStatus requires the right to GetConfig.
                verb.rule().getSelf() && !verb.name().equals("GetConfigStatus")
                        ? "any authenticated caller"
                        : "mesh."
                                + verb.scope()
                                        .name()
                                        .substring("SCOPE_".length())
                                        .toLowerCase(Locale.ROOT));
    }

    private static String paths(Rpc verb) {
        HttpRule rule = ((ProtoMethodDescriptorSupplier)
                        Objects.requireNonNull(verb.method().getSchemaDescriptor()))
                .getMethodDescriptor()
                .getOptions()
                .getExtension(AnnotationsProto.http);
        return Stream.concat(Stream.of(rule), rule.getAdditionalBindingsList().stream())
                .map(VerbTableTest::path)
                .collect(Collectors.joining("<br>"));
    }

    private static String path(HttpRule rule) {
        return switch (rule.getPatternCase()) {
            case GET -> "`GET " + rule.getGet() + "`";
            case PUT -> "`PUT " + rule.getPut() + "`";
            case POST -> "`POST " + rule.getPost() + "`";
            case DELETE -> "`DELETE " + rule.getDelete() + "`";
            case PATCH -> "`PATCH " + rule.getPatch() + "`";
            case CUSTOM ->
                "`" + rule.getCustom().getKind() + " " + rule.getCustom().getPath() + "`";
            case PATTERN_NOT_SET -> "";
        };
    }
}
