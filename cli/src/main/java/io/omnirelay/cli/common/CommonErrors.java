package io.omnirelay.cli.common;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.output.Names;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The errors that many commands share: of contexts, common options, feature levels and waiting. */
final class CommonErrors {
    private CommonErrors() {}

    static RegistryException unreadableContext(ContextResolver context, IOException cause) {
        String problem = context.clientYaml() + " cannot be read: " + FileErrors.reason(cause);
        String message = switch (context.source()) {
            case OPTION -> problem;
            case ENVIRONMENT -> ContextResolver.VARIABLE + ": " + problem;
            case STARTED_LAST -> "failed to load the most recently used context: " + problem;
            case DEFAULT -> Files.exists(context.clientYaml()) ? problem : "no quorum is configured";
        };
        return RegistryException.of(ErrorCode.INVALID_REQUEST, message, contextHint(context), cause);
    }

    private static String contextHint(ContextResolver context) {
        if (context.source() != ContextResolver.Source.DEFAULT) {
            return "Specify the client.yaml of a quorum, or its directory, or a name from omnirelay context list.";
        }
        String selection = "with --context or " + ContextResolver.VARIABLE + ".";
        return Installation.ofProcess().hasServer()
                ? "Start one with `omnirelay quorum up`, or select one " + selection
                : "Request a client.yaml from the registry's administrator, and select it " + selection;
    }

    static RegistryException kindNotCovered(String kind) {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                "your rights do not cover this command for any record of the kind " + kind,
                "An administrator can grant the role mesh.read for your records, without a limit to certain RPCs. To see your rights, run: omnirelay mesh whoami");
    }

    static RegistryException unreadableToken(Path file, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot read the token file " + file + ": " + FileErrors.reason(cause),
                "Check tokenFile in client.yaml. An administrator can create a new context with: omnirelay mesh access grant NAME --as KIND --context-out DIR",
                cause);
    }

    static RegistryException stateDirectoryNotWritable(Path path, IOException cause) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "cannot write to the state directory " + path + ": " + FileErrors.reason(cause),
                "Set OMNIRELAY_STATE_DIR to a writable directory.",
                cause);
    }

    static RegistryException invalidTemplate(IllegalArgumentException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--output: " + cause.getMessage(),
                "Specify a template such as -o jsonpath='{.peers[*].id}'. To see the fields, use -o json.",
                cause);
    }

    static RegistryException invalidHost(String host) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "'" + host + "' is not a valid host",
                "Specify a reachable host name, IPv4 address or IPv6 address, without a port or a zone.");
    }

    static RegistryException wildcardHost(String host) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "'" + host + "' is a wildcard address, so it cannot be a member's host",
                "Specify the name or address at which others reach the member. To listen on all interfaces, set listen.host in its server.yaml.");
    }

    static RegistryException nothingToUpdate() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "nothing to update",
                "Specify at least one field to change (see --help), or --file.");
    }

    /** Returns the error for a member whose version or feature level this version does not work with. */
    static RegistryException quorumTooOld(GetQuorumStatusResponse status) {
        if (status.getFeatureLevelMax() > FeatureLevel.OLDEST_SERVED) {
            return RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    status.getTrouble(),
                    "See the members and their versions with: omnirelay quorum status");
        }
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the quorum is too old for this command: " + status.getNode() + " runs version " + status.getVersion()
                        + " at feature level " + FeatureLevel.ofMember(status.getFeatureLevel()) + ", and level "
                        + FeatureLevel.OLDEST_SERVED + " is needed",
                status.getFeatureLevelMax() >= FeatureLevel.OLDEST_SERVED
                        ? "Once all members run this version or a later one, run: omnirelay quorum upgrade finalize --yes"
                        : "Stop all members and start them with this version, or upgrade them one release at a time to "
                                + FeatureLevel.OLDEST_SERVED_VERSION
                                + ". Until then, use the omnirelay of their version.");
    }

    static RegistryException levelNotReadable() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the server may be too old to restrict a binding to locks or peer roles, and this credential may not"
                        + " read the quorum's status to check that",
                "Run the command with an administrator's credential, or upgrade the servers.");
    }

    static RegistryException stalled(Poller.UnmetCondition condition, Duration waited, String resumeOption) {
        return stoppedWaiting("nothing has changed for ", condition, waited, resumeOption);
    }

    static RegistryException timedOut(Poller.UnmetCondition condition, Duration waited, String resumeOption) {
        return stoppedWaiting("not done after ", condition, waited, resumeOption);
    }

    private static RegistryException stoppedWaiting(
            String prefix, Poller.UnmetCondition condition, Duration waited, String resumeOption) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                prefix + Names.format(Durations.fromMillis(waited.toMillis())) + ": " + condition.errorText(),
                "This command has stopped, but the steps that it has started continue. To wait again, repeat the command"
                        + (resumeOption.isEmpty() ? "," : " with " + resumeOption + ", and")
                        + " with a longer --timeout if needed.");
    }

    static RegistryException emptyVariable(String name) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the environment variable " + name + " is empty",
                "Set it to a path. To use the default instead, run: unset " + name);
    }
}
