package io.omnirelay.cli.mesh;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail.Applied;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Format;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Issues an access token or join token and prints its secret, which the registry returns only once. If the secret
 * cannot be written, the token is revoked. A retry with the same request id returns no secret, and this is reported
 * instead.
 *
 * @param <R> the response type of the issuing RPC, from which the functions extract their values
 * @param description describes the token, for example {@code token t-1}
 * @param revoke revokes the token
 */
public record TokenIssuer<R extends Message>(
        MeshCommand mesh,
        Function<R, String> description,
        Function<R, String> secret,
        Function<R, MutationResult> result,
        BiConsumer<Session, R> revoke) {
    /** The options for revoking a token whose secret could not be shown. */
    public static final MutationOptions REVOKE_OPTIONS = MutationOptions.newBuilder()
            .setReason("its secret could not be shown")
            .build();

    /**
     * Calls the issuing RPC and returns the exit code.
     *
     * @param secretOnly true to print only the secret
     */
    public <Q extends Message> int issue(
            MethodDescriptor<Q, R> method, Q request, boolean secretOnly, MutationFlags flags) {
        return secretOnly
                ? issueSecretOnly(method, request, flags)
                : mesh.mutate(method, request, flags, this::printSecret);
    }

    /**
     * Rejects {@code --secret-only} with options that issue no token.
     *
     * @throws RegistryException INVALID_REQUEST in that case
     */
    public static void checkOptions(boolean secretOnly, MutationFlags flags) {
        if (secretOnly && flags.changesNothing()) {
            throw OptionValues.conflict("--secret-only", flags.dryRun ? "--dry-run" : "--request-approval");
        }
    }

    private <Q extends Message> int issueSecretOnly(MethodDescriptor<Q, R> method, Q request, MutationFlags flags) {
        try (Session session = mesh.session()) {
            R response = session.call(method, request, flags.options());
            if (secret.apply(response).isEmpty()) {
                throw RegistryException.precondition(
                        description.apply(response)
                                + " was issued by an earlier request, and its secret is not shown again",
                        "Revoke it and issue another.");
            }
            mesh.streams().out().println(secret.apply(response));
            revokeIfOutputFailed(response);
        }
        return 0;
    }

    /** Revokes the token if its secret could not be printed, because nobody could use it. */
    private void revokeIfOutputFailed(R response) {
        if (mesh.streams().out().checkError()) {
            try (Session session = mesh.session()) {
                revoke.accept(session, response);
            }
            throw new RegistryException(RegistryException.detail(
                            ErrorCode.INTERNAL,
                            "the secret could not be written, so " + description.apply(response) + " was revoked",
                            "Check the file or pipe that receives standard output, then issue another token.")
                    .setApplied(Applied.APPLIED_NO)
                    .build());
        }
    }

    private void printSecret(R response) {
        if (!secret.apply(response).isEmpty()) {
            if (mesh.global().format() == Format.TABLE) {
                mesh.streams().out().println("secret, shown this once: " + secret.apply(response));
            }
            revokeIfOutputFailed(response);
        } else if (!result.apply(response).getDryRun()
                && result.apply(response).getApprovalId().isEmpty()) {
            mesh.streams()
                    .err()
                    .println("note: " + description.apply(response)
                            + " was issued by an earlier request, and its secret is not shown again: revoke it and"
                            + " issue"
                            + " another");
        }
    }
}
