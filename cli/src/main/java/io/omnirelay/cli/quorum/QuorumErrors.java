package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.LocalRegions;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.ops.members.LostMembers;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The errors of the {@code omnirelay quorum} commands. */
final class QuorumErrors {
    private static final String REPEAT_HINT = "Repeat the command. It resumes where it stopped.";

    private QuorumErrors() {}

    // Selecting a quorum or a node

    static RegistryException contextIsRemote(ContextResolver resolver) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "this command manages local nodes, but the quorum of " + resolver.clientYaml() + " has no nodes in "
                        + resolver.directory(),
                "Start and stop the nodes on their hosts, or specify the directory of a local quorum"
                        + " with --data.");
    }

    static RegistryException nodeNeedsRegion(String node, LocalRegions regions) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--node " + node + " is ambiguous, because every region has a node with that ID",
                "Specify the region too, for example: --data "
                        + regions.directory().resolve(regions.current()));
    }

    static RegistryException noQuorum(Layout layout) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "no quorum in " + layout.directory(),
                "Specify the quorum's directory with --data.");
    }

    static RegistryException nodeNotInDirectory(String node, Layout layout, List<String> nodes) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND, "no node " + node + " in " + layout.directory(), specifyOneOf(nodes));
    }

    static RegistryException noLogs(Path directory) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "no logs found: no node in " + directory + " was started by quorum up",
                "Specify the quorum's directory with --data. For a node that runs as a service or in a"
                        + " container, use journalctl or kubectl logs.");
    }

    static RegistryException nodeNotLocal(String node, Collection<String> nodes) {
        return RegistryException.of(ErrorCode.NOT_FOUND, "no node " + node + " on this machine", specifyOneOf(nodes));
    }

    static RegistryException nodeOptionNotMember(@Nullable String node, List<String> members) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, "--node: " + node + " is not a member of the quorum", specifyOneOf(members));
    }

    static RegistryException notMember(String member, List<String> members) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, member + " is not a member of the quorum", specifyOneOf(members));
    }

    // Creating and starting a quorum

    static RegistryException quorumExists(Layout layout) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                layout.directory() + " already contains a quorum",
                "Specify an empty or new directory with --data.");
    }

    static RegistryException invalidHostCount(List<String> hosts) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--host: " + hosts.size() + " hosts are not a valid quorum size",
                "Specify 1, 3, 5 or 7 hosts.");
    }

    static RegistryException duplicateHost(List<String> hosts) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--host: '" + String.join(",", hosts) + "' lists a host twice",
                "Specify a different host for each node.");
    }

    static RegistryException basePortOutOfRange(int basePort, int max) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--base-port: " + basePort + " is out of range",
                "Specify 1 to " + max + ".");
    }

    static RegistryException optionsDifferFromQuorum(Layout layout, List<Endpoint> endpoints) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the options do not match the existing quorum in " + layout.directory() + ", which has "
                        + endpoints.size() + " nodes and base port "
                        + endpoints.getFirst().httpsPort(),
                "Omit --nodes and --base-port, or specify another directory with --data.");
    }

    static RegistryException directoryOfJoinedMember(Layout layout, String node) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot create a quorum in " + layout.directory() + ": it contains the files of " + node
                        + ", a member that joined an existing quorum",
                "Start that member with its service manager, or run: omnirelay server run --config "
                        + layout.config(node));
    }

    static RegistryException invalidNodeCount(int count) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--nodes: " + count + " is not a valid quorum size",
                "Specify 1, 3, 5 or 7.");
    }

    static ErrorDetail majorityLost(Finding finding, LostMembers lostMembers) {
        return RegistryException.detail(
                        ErrorCode.NO_QUORUM,
                        finding.observation(),
                        lostMembers.hint().onOneLine())
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build();
    }

    /** Takes the code as text, because some codes of {@code quorum up} are not {@link ErrorCode} values. */
    static ErrorDetail startIncomplete(String code, String nodeStates, String hint) {
        return RegistryException.detail(ErrorCode.INTERNAL, nodeStates, hint)
                .setCode(code)
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build();
    }

    // Regions

    static RegistryException optionsDifferFromRegions(LocalRegions regions) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the options do not match the existing regions: " + regions.directory() + " was created with "
                        + regions.options(),
                "Specify the same options, or another directory with --data.");
    }

    static RegistryException invalidRegions(List<String> names, int max) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--regions: '" + String.join(",", names) + "' is not valid",
                "Specify 2 to " + max + " different names of lower-case letters, digits and dashes, such as eu,us,ap."
                        + " A name has at most 63 characters, and cannot begin or end with a dash.");
    }

    static RegistryException directoryOfSingleQuorum(Layout layout) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot create regions in " + layout.directory() + ": it already contains a single quorum",
                "Specify an empty or new directory with --data.");
    }

    static RegistryException noRegionQuorums(LocalRegions regions) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "no quorum in " + regions.directory() + ": the files of all its regions are missing",
                "Move the directory aside, or specify another one with --data.");
    }

    static RegistryException noQuorumWithCaKey(Layout layout) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                layout.directory() + " does not contain a quorum with its CA key, tls/ca.key",
                "Set --data to the directory that quorum init or quorum up created.");
    }

    // Membership changes

    static RegistryException hostNotInCertificate(String host, String node, List<String> hosts) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--host: '" + host + "' is not in the certificate of " + node,
                "Repeat the command with one of " + String.join(", ", hosts) + ". You do not need a new join token.");
    }

    static RegistryException invalidNodeId(String node) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "NODE: '" + node + "' is not a valid node id",
                "Specify 1 to 63 letters, digits, dots, underscores or dashes, starting with a letter or digit.");
    }

    static RegistryException removalNotConfirmed(String action) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "confirmation is required to " + action,
                "Removing a member is permanent. Add --yes to confirm.");
    }

    static RegistryException memberChangeLost() {
        return RegistryException.of(
                ErrorCode.LEADERSHIP_LOST,
                "the membership change may be incomplete: the leader no longer reports its progress, possibly"
                        + " because a new leader was elected",
                REPEAT_HINT);
    }

    static RegistryException memberChangeInterrupted(InterruptedException cause) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "interrupted while waiting for the membership change",
                "The change continues in the background. To check it, run: omnirelay quorum members list",
                cause);
    }

    static RegistryException withRepeatHint(RegistryException error) {
        return new RegistryException(
                error.detail().toBuilder().setHint(REPEAT_HINT).build());
    }

    // Restarts and upgrades

    static RegistryException invalidSince(@Nullable String since, DateTimeParseException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--since: '" + since + "' is not a valid time",
                "Specify a time such as 2026-12-18T20:15:30Z.",
                cause);
    }

    static RegistryException membersAreRemote(List<Endpoint> endpoints) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot restart members that run on other hosts: "
                        + endpoints.stream()
                                .map(endpoint -> endpoint.node() + " on " + endpoint.host())
                                .collect(Collectors.joining(", ")),
                "Specify a restart command, such as --exec 'ssh \"$OMNIRELAY_HOST\" sudo systemctl"
                        + " restart meshkit-registry'. Or restart the members one at a time, the leader last, and"
                        + " wait after each until omnirelay quorum status shows that all are ready.");
    }

    static RegistryException finalizeNotConfirmed() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "confirmation is required to finalize the upgrade",
                "After finalizing, no member can be rolled back to an older version."
                        + " Add --yes to confirm, or check first with --dry-run.");
    }

    // Recovery

    static RegistryException rejoinWithLeaveReplication() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--rejoin cannot be combined with --leave-replication",
                "Specify --rejoin, unless all other regions are lost.");
    }

    static RegistryException invalidLostRenewals(String value) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--lost-renewals: '" + value + "' is not a valid value",
                "Specify verified, none or all.");
    }

    static RegistryException caFileMissing(Path file) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "recovery needs the quorum's CA files, but " + file + " does not exist",
                "Set --data to the directory that quorum init or quorum up created."
                        + " If the CA files are lost, create a new quorum and run: omnirelay mesh backup restore DIR");
    }

    static RegistryException clusterIdUnknown(Layout layout) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot determine the quorum's cluster ID: " + layout.clientYaml()
                        + " does not exist, and the CA certificate does not contain the ID",
                "Copy the quorum's client.yaml to " + layout.directory());
    }

    static RegistryException nodesWithHost() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, "--nodes cannot be combined with --host", "Specify one of them.");
    }

    static RegistryException credentialsAtRisk(List<String> problems) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot recover with --strict, because some credentials might stop working. "
                        + String.join(" ", problems),
                "Fix these problems, or omit --strict.");
    }

    static RegistryException nodeStillRunning(String node) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot recover while " + node + " is still running",
                "This command could not stop it. Stop its service or container, and repeat the command.");
    }

    static RegistryException majorityNotLost(long running, int total) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the quorum has not lost its majority: " + running + " of " + total + " nodes answer",
                "Recovery is not needed: a member that has lost its data is repaired automatically, and"
                        + " omnirelay mesh backup restore undoes a bad change."
                        + " To replace this quorum anyway, stop its nodes first.");
    }

    static RegistryException directoryOutOfDate(String node, ErrorDetail error) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the keys in --data are out of date: " + node + " is running, but authentication failed: "
                        + Visible.escapeLine(error.getMessage()),
                "A CA was rotated, or the administrator's credential is no longer valid."
                        + " Replace the --data directory with a current copy of the quorum's directory, and save a"
                        + " new backup.");
    }

    // Startup caches

    static RegistryException installationUnknown() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot create the startup caches, because the installation directory is unknown",
                "Run this command through the omnirelay launcher script.");
    }

    static RegistryException jarsChanged() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the installed jars changed while this command waited for another run of quorum train",
                "Run the command again.");
    }

    static RegistryException cachesNotWritable(IOException e) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot write the startup caches: " + FileErrors.describe(e),
                "Run this command as the owner of the installation, or set OMNIRELAY_AOT_DIR to a"
                        + " writable directory.");
    }

    // CA rotation

    static RegistryException unknownCa(String name) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "CA: '" + name + "' is not a CA of the quorum",
                "Specify client, workload, member or raft.");
    }

    static RegistryException clientsNeedNewCa(CaRotation.Kind kind) {
        return rotationPaused(
                kind,
                "every client needs the new CA certificate first",
                "Run omnirelay quorum ca fetch for each context. If there are other regions, run omnirelay quorum link"
                        + " again for every region, with --trust set to the others' current tls/ca.pem."
                        + " Then repeat the command with --clients-ready.");
    }

    static RegistryException clientsNeedNewCertificates(CaRotation.Kind kind) {
        return rotationPaused(
                kind,
                "client certificates from the old CA will stop working in the next step",
                "Replace all other copies of the administrator's certificate. If there are other regions, run"
                        + " omnirelay quorum link again for every region, with --trust set to the others' current"
                        + " tls/ca.pem. Then repeat the command with --clients-ready.");
    }

    static RegistryException workloadsNotRenewed(CaRotation.Kind kind, String purpose, List<String> workloads) {
        return rotationPaused(
                kind,
                "workloads must renew their certificates " + purpose + " (" + workloads.size() + " left, such as "
                        + workloads.getFirst() + ")",
                "Repeat the command once those certificates have been renewed or have expired."
                        + " To proceed now, add --force; those workloads may then have to join again.");
    }

    static RegistryException membersUseOldCa(CaRotation.Kind kind, List<String> members) {
        return rotationPaused(
                kind,
                "these members still present certificates from the old CA: " + String.join(", ", members),
                "Check their logs to see why renewal fails, and then repeat the command.");
    }

    private static RegistryException rotationPaused(CaRotation.Kind kind, String reason, String hint) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED, "the rotation of the " + kind + " CA is paused: " + reason, hint);
    }

    private static String specifyOneOf(Collection<String> choices) {
        return "Specify one of " + String.join(", ", choices) + ".";
    }

    static RegistryException hashesNotCompared() {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "no hashes were compared, because each node was at another revision",
                "Retry when there are fewer writes.");
    }
}
