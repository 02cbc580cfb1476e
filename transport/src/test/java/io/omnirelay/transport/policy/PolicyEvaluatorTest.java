package io.omnirelay.transport.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Struct;
import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.json.ProtoJson;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import io.omnirelay.transport.policy.TransportPolicy.Verdict;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One row per rule, and what a policy then says of a call. */
class PolicyEvaluatorTest {
    private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");

    private static final List<PolicyEndpoint> ENDPOINTS = List.of(
            new PolicyEndpoint(
                    "meshkit.v1.PeerService",
                    Categories.CONTROL_PLANE,
                    List.of(PolicyTransport.values()),
                    List.of(Encoding.PROTOBUF, Encoding.JSON)),
            new PolicyEndpoint(
                    "/metrics",
                    Categories.DIAGNOSTICS,
                    List.of(PolicyTransport.HTTP3, PolicyTransport.HTTP2, PolicyTransport.HTTP1),
                    List.of(Encoding.RAW)),
            new PolicyEndpoint("raft", Categories.INTERNAL, List.of(PolicyTransport.GRPC), List.of(Encoding.PROTOBUF)));

    private static final String STRICT =
            "{'name':'control-plane','transports':['http3','grpc'],'encodings':['protobuf']}";
    private static final String EXCEPTION =
            "{'endpoint':'meshkit.v1.PeerService','transports':['http2'],'encodings':['json'],'approvedBy':'ada',"
                    + "'reason':'old tool','expires':'2026-09-01T00:00:00Z'}";

    private static PolicyEvaluator.Result evaluate(String json) {
        PolicyReader.Read read = PolicyReader.read(struct(json));
        assertThat(read.findings()).isEmpty();
        return PolicyEvaluator.evaluate(read.document(), Categories.defaults(), ENDPOINTS, Severity.ERROR, NOW);
    }

    private static Struct struct(String json) {
        Struct.Builder struct = Struct.newBuilder();
        ProtoJson.parse(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), struct);
        return struct.build();
    }

    @Test
    void defaults_areClean_andCountRestAsDowngrade() {
        Evaluation defaults = evaluate("{}").evaluation();

        assertThat(defaults.violations()).isEmpty();
        assertThat(defaults.count(Severity.WARNING)).isZero();
        assertThat(defaults.endpoints().get(0).allowed())
                .extracting(Way::toString)
                .containsExactly(
                        "http3+protobuf",
                        "http3+json",
                        "grpc-h3+protobuf",
                        "grpc+protobuf",
                        "http2+protobuf",
                        "http2+json",
                        "http1+protobuf",
                        "http1+json");
        assertThat(defaults.endpoints().get(0).downgrades())
                .extracting(Way::toString)
                .containsExactly("http3+json", "http2+protobuf", "http2+json", "http1+protobuf", "http1+json");
        assertThat(defaults.downgradeRatio()).isEqualTo(5 / 12.0);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                // rule; severity; subject; hint; document
                "unknown-category; ERROR; control-plan; Did you mean control-plane?; "
                        + "{'categories':[{'name':'control-plan','encodings':['json']}]}",
                "unknown-endpoint; ERROR; /metric; Did you mean /metrics?; {'endpoints':[{'name':'/metric'}]}",
                "unknown-transport; ERROR; control-plane; Did you mean http3?; "
                        + "{'categories':[{'name':'control-plane','transports':['htp3','grpc']}]}",
                "unknown-encoding; ERROR; control-plane; Did you mean protobuf?; "
                        + "{'categories':[{'name':'control-plane','encodings':['protobuff','protobuf']}]}",
                "widens-default; ERROR; control-plane; Remove these values, and add an exception"
                        + " with an approver and an expiry time instead.; "
                        + "{'categories':[{'name':'control-plane','encodings':['protobuf','raw']}]}",
                "widens-default; ERROR; internal; Remove these values.; "
                        + "{'categories':[{'name':'internal','transports':['grpc','http2']}]}",
                "nothing-preferred; ERROR; control-plane; "
                        + "Allow at least one of http3+protobuf, grpc-h3+protobuf, grpc+protobuf.; "
                        + "{'categories':[{'name':'control-plane','transports':['http2']}]}",
                "way-forbidden; ERROR; meshkit.v1.PeerService; "
                        + "Remove these values, or add an exception with an approver and an expiry time.; "
                        + "{'categories':[" + STRICT
                        + "],'endpoints':[{'name':'meshkit.v1.PeerService','transports':['http3','http2'],"
                        + "'encodings':['protobuf']}]}",
                "not-served; WARNING; /metrics; "
                        + "These values have no effect on this node. Remove them, or enable the transport.; "
                        + "{'endpoints':[{'name':'/metrics','transports':['http2','grpc'],'encodings':['raw','protobuf']}]}",
                "nothing-allowed; ERROR; /metrics; "
                        + "Allow one of http3+raw, http2+raw, http1+raw, or enable another transport.; "
                        + "{'endpoints':[{'name':'/metrics','encodings':['json']}]}",
                "nothing-preferred-served; WARNING; meshkit.v1.PeerService; Enable and allow HTTP/3"
                        + " or gRPC for this endpoint, with the protobuf encoding.; "
                        + "{'endpoints':[{'name':'meshkit.v1.PeerService','transports':['http1']}]}",
                "downgrade-allowed; INFO; meshkit.v1.PeerService; To refuse them, restrict category control-plane.; {}",
                "refused; INFO; meshkit.v1.PeerService; ``; {'categories':[" + STRICT + "]}",
                "exception-incomplete; ERROR; exceptions[0]; Specify the person who approved the exception.; "
                        + "{'exceptions':[{'category':'control-plane','encodings':['raw'],'reason':'r',"
                        + "'expires':'2026-09-01T00:00:00Z'}]}",
                "exception-incomplete; ERROR; exceptions[0]; Specify why the exception is needed.; "
                        + "{'exceptions':[{'category':'control-plane','encodings':['raw'],'approvedBy':'ada',"
                        + "'expires':'2026-09-01T00:00:00Z'}]}",
                "exception-incomplete; ERROR; exceptions[0]; Specify either endpoint or category, but not both.; "
                        + "{'exceptions':[{'category':'control-plane','endpoint':'/metrics','encodings':['raw'],"
                        + "'approvedBy':'ada','reason':'r','expires':'2026-09-01T00:00:00Z'}]}",
                "exception-incomplete; ERROR; exceptions[0]; Specify transports, encodings or both.; "
                        + "{'exceptions':[{'category':'control-plane','approvedBy':'ada','reason':'r',"
                        + "'expires':'2026-09-01T00:00:00Z'}]}",
                "exception-incomplete; ERROR; exceptions[0]; Specify an RFC 3339 time, such as 2027-01-31T00:00:00Z.; "
                        + "{'exceptions':[{'category':'control-plane','encodings':['raw'],'approvedBy':'ada',"
                        + "'reason':'r','expires':'tomorrow'}]}",
                "exception-forbidden; ERROR; exceptions[0]; Remove the exception.; "
                        + "{'exceptions':[{'category':'internal','transports':['http2'],'approvedBy':'ada',"
                        + "'reason':'r','expires':'2026-09-01T00:00:00Z'}]}",
                "exception-expired; ERROR; exceptions[0]; Remove it, or have ada approve a new expiry time.; "
                        + "{'exceptions':[{'category':'control-plane','encodings':['raw'],'approvedBy':'ada',"
                        + "'reason':'r','expires':'2026-06-01T14:00:00+02:00'}]}",
                "exception-too-long; ERROR; exceptions[0]; Choose an earlier expiry time.; "
                        + "{'exceptions':[{'category':'control-plane','encodings':['raw'],'approvedBy':'ada',"
                        + "'reason':'r','expires':'2027-06-03T00:00:00Z'}]}",
                "exception-expires-soon; WARNING; exceptions[0]; Extend it, or calls that depend on"
                        + " it will be refused after that time.; "
                        + "{'exceptions':[{'category':'control-plane','encodings':['raw'],'approvedBy':'ada',"
                        + "'reason':'r','expires':'2026-06-10T00:00:00Z'}]}",
            })
    void rule_whenBroken_isFound(String rule, Severity severity, String subject, String hint, String json) {
        Evaluation evaluation = evaluate(json).evaluation();

        assertThat(evaluation.all()).anySatisfy(finding -> {
            assertThat(finding.rule()).isEqualTo(rule);
            assertThat(finding.severity()).isEqualTo(severity);
            assertThat(finding.subject()).isEqualTo(subject);
            assertThat(finding.hint()).isEqualTo(hint);
            assertThat(finding.message()).isNotBlank();
        });
        assertThat(evaluation.violations().isEmpty()).isEqualTo(severity != Severity.ERROR);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "exeptions; Did you mean exceptions?; {'exeptions':[]}",
                "exceptions[0].approved_by; Did you mean approvedBy?; {'exceptions':[{'approved_by':'a'}]}",
                "categories; Specify a list of objects.; {'categories':{}}",
                "categories[0].transports; Specify a list such as [\"http3\", \"grpc\"].;"
                        + " {'categories':[{'transports':[3]}]}",
            })
    void reader_unknownOrMalformedMember_isFound(String subject, String hint, String json) {
        assertThat(PolicyReader.read(struct(json)).findings()).anySatisfy(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.ERROR);
            assertThat(finding.subject()).isEqualTo(subject);
            assertThat(finding.hint()).isEqualTo(hint);
        });
    }

    @Test
    void entries_beyondTheBound_areRefusedWhole() {
        PolicyDocument many = new PolicyDocument(
                List.of(),
                List.of(),
                Collections.nCopies(
                        PolicyValidator.ENTRIES_MAX + 1,
                        new PolicyDocument.Deviation("", "", List.of(), List.of(), "", "", "")));

        assertThat(PolicyEvaluator.check(many, Categories.defaults(), NOW).violations())
                .singleElement()
                .satisfies(finding -> assertThat(finding.rule()).isEqualTo("too-many"));
    }

    @Test
    void check_withoutAHost_ignoresNamesOfEndpointsOnly() {
        PolicyDocument unknown = PolicyReader.read(struct("{'endpoints':[{'name':'of another version'}]}"))
                .document();
        PolicyDocument wrong = PolicyReader.read(struct("{'categories':[{'name':'of another version'}]}"))
                .document();

        assertThat(PolicyEvaluator.check(unknown, Categories.defaults(), NOW).violations())
                .isEmpty();
        assertThat(PolicyEvaluator.check(wrong, Categories.defaults(), NOW).violations())
                .hasSize(1);
    }

    @Test
    void verdict_ofNarrowedCategory_holdsPairsAndExceptionsToTheirEnd() {
        TransportPolicy policy = evaluate("{'categories':[" + STRICT + "],'exceptions':[" + EXCEPTION + "]}")
                .policy();
        long now = NOW.toEpochMilli();
        long later = Instant.parse("2026-09-01T00:00:00Z").toEpochMilli();
        String service = "meshkit.v1.PeerService";

        assertThat(policy.verdict(service, new Way(PolicyTransport.HTTP3, Encoding.PROTOBUF), now))
                .isEqualTo(Verdict.PREFERRED);
        assertThat(policy.verdict(service, new Way(PolicyTransport.HTTP2, Encoding.JSON), now))
                .isEqualTo(Verdict.DOWNGRADE);
        // The exception is for the pair: neither half alone is allowed elsewhere.
        assertThat(policy.verdict(service, new Way(PolicyTransport.HTTP3, Encoding.JSON), now))
                .isEqualTo(Verdict.FORBIDDEN);
        assertThat(policy.verdict(service, new Way(PolicyTransport.HTTP2, Encoding.PROTOBUF), now))
                .isEqualTo(Verdict.FORBIDDEN);
        assertThat(policy.verdict(service, new Way(PolicyTransport.HTTP2, Encoding.JSON), later - 1))
                .isEqualTo(Verdict.DOWNGRADE);
        assertThat(policy.verdict(service, new Way(PolicyTransport.HTTP2, Encoding.JSON), later))
                .isEqualTo(Verdict.FORBIDDEN);
    }

    @Test
    void documents_together_forbidWhatEitherForbids() {
        PolicyDocument first = PolicyReader.read(
                        struct("{'categories':[{'name':'control-plane','transports':['http3','http2']}]}"))
                .document();
        PolicyDocument second = PolicyReader.read(
                        struct("{'categories':[{'name':'control-plane','transports':'http3, grpc'}]}"))
                .document();

        Evaluation both = PolicyEvaluator.evaluate(
                        first.and(second), Categories.defaults(), ENDPOINTS, Severity.ERROR, NOW)
                .evaluation();

        assertThat(both.endpoints().get(0).allowed())
                .extracting(Way::toString)
                .containsExactly("http3+protobuf", "http3+json");
    }

    @Test
    void text_andJson_areForPeopleAndPrograms() throws Exception {
        Evaluation evaluation = evaluate(
                        "{'categories':[" + STRICT + ",{'name':'diagnostic'}],'exceptions':[" + EXCEPTION + "]}")
                .evaluation();

        golden("policy.txt", EvaluationText.text(evaluation));
        golden("policy.json", EvaluationText.json(evaluation));
    }

    private static void golden(String name, String actual) throws Exception {
        Path file = Path.of("src/test/resources/golden", name);
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(file, actual);
        }
        assertThat(actual)
                .as("rewrite it with -Dtest.jvm.args=-Dgolden.update=true")
                .isEqualTo(Files.readString(file));
    }

    @Test
    void exceptions_reportTheirDays() {
        Evaluation evaluation = evaluate("{'exceptions':[" + EXCEPTION + "]}").evaluation();

        assertThat(evaluation.exceptions())
                .containsExactly(
                        new Evaluation.ExceptionResult("meshkit.v1.PeerService", "ada", "2026-09-01T00:00:00Z", 91));
    }

    @Test
    void category_registered_isServedAndCannotReplaceADefault() {
        Category bulk = new Category(
                "bulk",
                List.of(PolicyTransport.GRPC),
                List.of(PolicyTransport.GRPC),
                List.of(Encoding.PROTOBUF),
                List.of(Encoding.PROTOBUF),
                true);
        Categories more = Categories.defaults().with(bulk);
        List<PolicyEndpoint> endpoints = new ArrayList<>(ENDPOINTS);
        endpoints.add(new PolicyEndpoint("backup", "bulk", List.of(PolicyTransport.GRPC), List.of(Encoding.PROTOBUF)));

        Evaluation evaluation = PolicyEvaluator.evaluate(PolicyDocument.EMPTY, more, endpoints, Severity.ERROR, NOW)
                .evaluation();

        assertThat(evaluation.violations()).isEmpty();
        assertThat(evaluation.endpoints()).hasSize(4);
        assertThatThrownBy(() -> more.with(bulk)).isInstanceOf(IllegalArgumentException.class);
    }
}
