package io.omnirelay.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Timestamps;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.CertificateInUse;
import io.meshkit.v1.DiskProblem;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What three members report, and the resulting findings. */
class MemberChecksTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final Duration ROUND_TRIP = Duration.ofMillis(300);

    private static GetQuorumStatusResponse.Builder status() {
        return GetQuorumStatusResponse.newBuilder()
                .setVersion("1.0")
                .setJavaVersion("25.0.5.1+2-LTS")
                .setBase64Intrinsic(true)
                .setCommittedIndex(50_000)
                .setAppliedIndex(50_000)
                .setFeatureLevel(FeatureLevel.NEWEST)
                .setFeatureLevelMax(FeatureLevel.NEWEST)
                .setDiskFreeBytes(50L << 30)
                .addCertificates(certificate("main", NOW.minus(Duration.ofDays(100)), Duration.ofDays(825)));
    }

    private static CertificateInUse certificate(String use, Instant begin, Duration life) {
        return CertificateInUse.newBuilder()
                .setEndpoint("clients")
                .setUse(use)
                .setSubject("CN=a")
                .setBeginsAt(Timestamps.fromMillis(begin.toEpochMilli()))
                .setEndsAt(Timestamps.fromMillis(begin.plus(life).toEpochMilli()))
                .build();
    }

    /** Its clock is ahead by that. */
    private static MemberFacts member(int number, GetQuorumStatusResponse.Builder status, Duration ahead) {
        ClockOffset clock = ClockOffset.of(NOW, NOW.plusMillis(100).plus(ahead), NOW.plus(ROUND_TRIP));
        return new MemberFacts("node-" + number, status.build(), clock);
    }

    private static List<String> warnings(MemberFacts... members) {
        return MemberChecks.check(Arrays.asList(members), NOW).stream()
                .filter(Finding::isWarning)
                .map(Finding::toLine)
                .toList();
    }

    private static List<String> warnings(GetQuorumStatusResponse.Builder one) {
        List<MemberFacts> members = new ArrayList<>(List.of(member(1, status(), Duration.ZERO)));
        members.add(member(2, one, Duration.ZERO));
        return warnings(members.toArray(MemberFacts[]::new));
    }

    @Test
    void javaWithTheBase64Defect_isNamed_andIsAWarningIfTheIntrinsicIsEnabled() {
        GetQuorumStatusResponse.Builder affected = status().setJavaVersion("25.0.3+9-LTS");

        assertThat(warnings(affected))
                .singleElement()
                .asString()
                .contains("node-2", "25.0.3", "25.0.5.1", "OMNIRELAY_SERVER_JAVA_OPTS=-XX:-UseBASE64Intrinsics");

        Finding avoided = JavaChecks.checkMember(
                "node-2", affected.setBase64Intrinsic(false).build());
        assertThat(avoided.result()).isEqualTo(Finding.Result.WELL);
        assertThat(avoided.observation()).contains("JDK-8392044", "25.0.5.1");
        assertThat(JavaChecks.checkMember("node-2", status().clearJavaVersion().build())
                        .result())
                .isEqualTo(Finding.Result.UNKNOWN);
    }

    @Test
    void membersThatAreWell_haveOneFindingForEachCheck_andNoWarning() {
        List<Finding> findings = MemberChecks.check(
                List.of(member(1, status(), Duration.ZERO), member(2, status(), Duration.ofMillis(900))), NOW);

        assertThat(findings).allMatch(finding -> finding.result() == Finding.Result.WELL);
        assertThat(findings)
                .extracting(Finding::check)
                .contains(
                        DoctorCheck.DISK_ROOM,
                        DoctorCheck.LAG,
                        DoctorCheck.VOTE,
                        DoctorCheck.VERSION,
                        DoctorCheck.CLOCK,
                        DoctorCheck.CERTIFICATE);
    }

    @Test
    void diskProblems_nameTheMemberAndTheDiskOnce_evenIfThatMemberDoesNotAnswer() {
        GetQuorumStatusResponse.Builder both = status().addDiskProblems(problem("node-3", DiskProblem.Kind.CORRUPTION))
                .addDiskProblems(problem("node-4", DiskProblem.Kind.STALLED))
                .addDiskProblems(problem("node-2", DiskProblem.Kind.SLOW));

        assertThat(warnings(member(1, both, Duration.ZERO), member(2, both, Duration.ZERO)))
                .containsExactly(
                        "node-2: its disk (/data) is slow: details. See docs/operations/disks.md",
                        "node-3: its disk (/data) holds corrupted data (CORRUPTION): details. See docs/operations/disks.md",
                        "node-4: its disk (/data) is stalled: details. See docs/operations/disks.md");
    }

    private static DiskProblem problem(String node, DiskProblem.Kind kind) {
        return DiskProblem.newBuilder()
                .setNode(node)
                .setKind(kind)
                .setPath("/data")
                .setMessage("details")
                .build();
    }

    @Test
    void nobodyAnswers_nothingIsFound() {
        assertThat(MemberChecks.check(List.of(), NOW)).isEmpty();
    }

    @Test
    void disk() {
        assertThat(warnings(status().setDiskLow(true).setDiskFreeBytes(7)))
                .singleElement()
                .asString()
                .startsWith("node-2: disk low, 7 bytes free")
                .endsWith("omnirelay quorum transfer-leadership");
        assertThat(warnings(status().setDiskFreeBytes(900L << 20)))
                .singleElement()
                .asString()
                .contains("only 900 MiB free");
    }

    @Test
    void lag_ofEntriesInFlight_isNone() {
        assertThat(warnings(status().setAppliedIndex(49_000))).isEmpty();
        assertThat(warnings(status().setAppliedIndex(1)))
                .singleElement()
                .asString()
                .startsWith("node-2: 49999 log entries behind");
        assertThat(warnings(status().setTrouble("it has no vote yet"))).containsExactly("node-2: it has no vote yet");
    }

    @Test
    void memberWithoutAVote() {
        GetQuorumStatusResponse.Builder knows = status().setCommittedIndex(50_001)
                .addMembers(QuorumMember.newBuilder().setNode("node-4").setMembership("listener"));

        assertThat(warnings(knows)).singleElement().asString().startsWith("node-4: not a voting member");
    }

    @Test
    void versions() {
        assertThat(warnings(status().setVersion("1.1")))
                .singleElement()
                .asString()
                .contains("the members run different versions: 1.0 on node-1; 1.1 on node-2");
    }

    @Test
    void clocks_thatDifferByMoreThanTheWayOfTheAnswer() {
        assertThat(warnings(member(1, status(), Duration.ZERO), member(2, status(), Duration.ofSeconds(-5))))
                .singleElement()
                .asString()
                .contains("node-1 is 4.7 s ahead of node-2");
        assertThat(warnings(member(1, status(), Duration.ofMinutes(5)), member(2, status(), Duration.ofMinutes(5))))
                .singleElement()
                .asString()
                .startsWith("this machine: its clock is 4 min off from the members' clocks");
        assertThat(MemberChecks.check(List.of(new MemberFacts("node-1", status().build(), null)), NOW))
                .anyMatch(
                        finding -> finding.check() == DoctorCheck.CLOCK && finding.result() == Finding.Result.UNKNOWN);
    }

    @Test
    void certificate_isSoonAtItsEnd_byItsLife() {
        Instant begin = NOW.minus(Duration.ofDays(800));
        assertThat(warnings(status().addCertificates(certificate("main", begin, Duration.ofDays(825)))))
                .singleElement()
                .asString()
                .startsWith("node-2: its certificate for clients expires in 25 days");
        assertThat(warnings(status().addCertificates(certificate("main", begin, Duration.ofDays(798)))))
                .singleElement()
                .asString()
                .contains("expired 2 days ago");
        // Its node renews it after 54 to 65 days.
        assertThat(warnings(status().addCertificates(
                                certificate("main", NOW.minus(Duration.ofDays(64)), Duration.ofDays(90)))))
                .isEmpty();
    }

    @Test
    void certificate_forMinutes_isNotAtItsEndFromTheBeginning() {
        Instant begin = NOW.minus(Duration.ofMinutes(5)).minusSeconds(45);
        Duration life = Duration.ofMinutes(5).plusSeconds(100);

        assertThat(warnings(status().addCertificates(certificate("main", begin, life))))
                .isEmpty();
    }

    @Test
    void authority_ofSeveralMembers_isReportedOnce_halfAYearBefore() {
        GetQuorumStatusResponse.Builder both =
                status().addCertificates(certificate("ca", NOW.minus(Duration.ofDays(3_500)), Duration.ofDays(3_650)));

        assertThat(warnings(member(1, both, Duration.ZERO), member(2, both, Duration.ZERO)))
                .singleElement()
                .asString()
                .startsWith("quorum: CN=a expires in 150 days");
    }
}
