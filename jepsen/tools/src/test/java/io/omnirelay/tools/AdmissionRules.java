package io.omnirelay.tools;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.lang.ArchRule;
import java.util.stream.Stream;

/** A node serves clients only through the few classes that apply admission control and limit connections. */
final class AdmissionRules {
    private AdmissionRules() {}

    static Stream<ArchRule> all() {
        return Stream.of(
                only(
                        "AdmittedEndpoints",
                        ".*OmniRelayServer.Builder[.](route|services|start|\\w+Guard)",
                        "it applies admission control to every route and service"),
                only("RouteAdmission", ".*AdmittedHandler[.]<init>", "the transport does not charge such a route"),
                only(
                        "DnsListener|UdpSockets|NodeServer|HandshakeLimit",
                        ".*(ServerBootstrap[.].*|ServerBuilder[.]for.*|Grpc[.]newServerBuilder.*|Bootstrap[.]bind|ServerSocketChannel[.].*"
                                + "|ServerSocket[.]accept|Datagram(Socket|Channel)[.]receive|Https?Server[.]create"
                                + "|(Https|Http3|Grpc)Listener[.]start)",
                        "a new port needs admission control and a limit on connections"),
                only("DnsServer", ".*(DnsResponder[.]respond|DnsListener[.]start)", "it charges each query"));
    }

    /** Both {@code classNames} and {@code members} are regular expressions. */
    private static ArchRule only(String classNames, String members, String reason) {
        return noClasses()
                .that()
                .resideInAnyPackage(
                        "io.meshkit.server..", "io.meshkit.raft..", "io.meshkit.probes..", "io.meshkit.dns..")
                .and()
                .haveNameNotMatching(".*[.](" + classNames + ")([$].*)?")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        members,
                        access -> (access.getTargetOwner().getName() + "." + access.getName()).matches(members)))
                .because(reason);
    }
}
