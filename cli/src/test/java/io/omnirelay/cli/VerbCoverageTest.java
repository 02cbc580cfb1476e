package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.Binding;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.ListBindingsResponse;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.Scrub;
import io.meshkit.v1.StartScrubResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every rpc of the contract can be reached by a command: all commands are run, and what arrives is compared. But for Join,
 * which asks a server for its trust anchor first, and RenewCertificate, which needs a certificate.
 */
class VerbCoverageTest {
    /** Commands that call another rpc with an option, or that the loop over all commands leaves out. */
    private static final List<String> BY_OPTION = List.of(
            "mesh access end a --yes",
            "mesh audit list --heads",
            "mesh backup save - --without-tokens",
            "mesh bootstrap revoke-token --batch b --yes",
            "mesh clusters promote a --force --dry-run",
            "mesh peers list --watch",
            "mesh clusters list --watch",
            "mesh shards list --watch",
            "mesh config list --watch",
            "mesh leaders status s --watch");

    @TempDir
    Path directory;

    @Test
    void everyRpc_isReachedByACommand() throws Exception {
        TreeSet<String> reached = new TreeSet<>();
        try (FakeRegistry registry = new FakeRegistry(directory)) {
            registry.on("CanI", q -> CanIResponse.newBuilder().setAllowed(true).build());
            registry.on(
                    "StartScrub",
                    q -> StartScrubResponse.newBuilder()
                            .setScrub(Scrub.newBuilder().setState(Scrub.State.RUNNING))
                            .build());
            registry.on(
                    "ListBindings",
                    q -> ListBindingsResponse.newBuilder()
                            .addBindings(Binding.newBuilder().setId("b").setBlocked(true))
                            .build());
            RegionState own = RegionState.newBuilder()
                    .setRegion("a")
                    .setPrincipal("p")
                    .setRole(RegionRole.REGION_ROLE_FOLLOWER)
                    .build();
            registry.on(
                    "ListRegions",
                    q -> ListRegionsResponse.newBuilder().setRegion("a").build());
            registry.on(
                    "GetReplicationStatus",
                    q -> GetReplicationStatusResponse.newBuilder()
                            .setOwn(own)
                            .addRegions(RegionStatus.newBuilder()
                                    .setRegion("a")
                                    .setReachable(true)
                                    .setState(own))
                            .build());
            Cli cli = new Cli(directory)
                    .with("OMNIRELAY_CONTEXT", registry.context().toString());
            for (EveryCommand.Sample sample : EveryCommand.in(directory)) {
                if (EveryCommand.isForAVerb(sample)) {
                    Cli.Result result = cli.run(sample.with());
                    // The fake quorum has no leader, and refuses watches.
                    assertThat(result.exitCode())
                            .as("%s: %s", sample.arguments(), result.err())
                            .isIn(
                                    0,
                                    sample.path().equals("quorum status") ? 9 : 0,
                                    sample.path().equals("mesh events") ? 3 : 0);
                }
            }
            cli.reading("apiVersion: meshkit.io/v1\nkind: Mesh\npeers: [{id: p, zone: z}]"
                            .getBytes(StandardCharsets.UTF_8))
                    .run("mesh", "diff", "-");
            BY_OPTION.forEach(line -> cli.run(line.split(" ")));
            registry.calls().forEach(call -> reached.add(call.method()));
            Stream.of("ListRegions", "WhoAmI")
                    .filter(method -> !registry.requests(method).isEmpty())
                    .forEach(reached::add);
        }
        assertThat(reached)
                .containsAll(FakeRegistry.SERVICES.stream()
                        .flatMap(service -> service.getMethods().stream())
                        .map(method -> method.getBareMethodName())
                        .filter(method -> !method.equals("Join") && !method.equals("RenewCertificate"))

                        // Only a backup at feature level 7 asks for these; see ReleasedDataIT.
                        .filter(method -> !method.equals("ListCredentialHashes"))
                        // A config sync that keeps running sends it; see ConfigSyncIT.
                        .filter(method -> !method.equals("ReportConfig"))
                        // The doctor asks only nodes whose processes it finds; see DoctorIT.
                        .filter(method -> !method.equals("CheckSettings"))
                        // What regions ask each other.
                        .filter(method -> !method.equals("ListPurgedContent"))
                        .filter(method ->
                                !method.equals("ListSharedCredentials") && !method.equals("ListReleaseReports"))
                        .filter(method ->
                                !method.equals("ExchangeRegionState") && !method.equals("HashReplicatedRecords"))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }
}
