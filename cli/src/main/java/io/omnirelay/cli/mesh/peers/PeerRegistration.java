package io.omnirelay.cli.mesh.peers;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.services.RoleNotes;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Streams.Rows;
import java.math.BigDecimal;

/**
 * Implements {@code mesh peers create}: creates or replaces a peer (the registry's record of a service instance), and
 * prints how to renew its lease.
 */
record PeerRegistration(MeshCommand mesh, RegisterPeerRequest request, MutationFlags flags) {

    /**
     * Registers the peer and returns the exit code.
     *
     * @param replace true to overwrite an existing record that differs
     */
    int run(boolean replace) {
        if (replace && !flags.ifMatch.isEmpty()) {
            throw OptionValues.conflict("--if-match", "--replace");
        }
        try (Session session = mesh.session()) {
            PeerMutationResponse response = replace ? replace(session) : register(session);
            mesh.printMutation(PeerServiceGrpc.getRegisterPeerMethod(), response);
            showLease(response);
            // Warns if the peer's role, which is its service name, is invalid or already taken in service discovery.
            RoleNotes.print(session.client(), request.getPeer().getRole(), mesh.streams()::note);
        }
        return 0;
    }

    private PeerMutationResponse register(Session session) {
        try {
            return call(session, flags.options());
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.ALREADY_EXISTS) {
                throw e;
            }
            throw new RegistryException(e.detail().toBuilder()
                    .setHint("Add --replace to replace the peer. To change single fields, use for example: omnirelay"
                            + " mesh peers update ID --zone ZONE")
                    .build());
        }
    }

    /** Overwrites the existing record with If-Match: *, and creates it with a second call if there is none. */
    private PeerMutationResponse replace(Session session) {
        MutationOptions options = flags.options();
        try {
            return call(session, options.toBuilder().setIfMatch("*").build());
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
        }
        // The second call has a different payload, so it cannot reuse the request id.
        String requestId = options.getRequestId().isEmpty() ? "" : options.getRequestId() + ".new";
        return call(session, options.toBuilder().setRequestId(requestId).build());
    }

    private PeerMutationResponse call(Session session, MutationOptions options) {
        return session.call(PeerServiceGrpc.getRegisterPeerMethod(), request, options);
    }

    private void showLease(PeerMutationResponse response) {
        MutationResult result = response.getResult();
        // An approval id means that the change awaits approval and has not been applied.
        boolean isLeaseGranted = request.hasLeaseTtl()
                && !result.getDryRun()
                && result.getApprovalId().isEmpty();
        // Prints the advice only in output for people, not in JSON, YAML or a list of names.
        if (isLeaseGranted
                && mesh.global().format() == Format.TABLE
                && mesh.global().rows() != Rows.NAMES) {
            PeerLease lease = response.getPeer().getLease();
            String seconds = BigDecimal.valueOf(Durations.toMillis(lease.getTtl()), 3)
                    .stripTrailingZeros()
                    .toPlainString();
            mesh.textOut()
                    .println("Lease " + lease.getId() + " expires in " + seconds
                            + "s unless you renew it: omnirelay mesh leases renew " + lease.getId());
            mesh.textOut().println("To have it renewed for you, start the service with mesh run or mesh agent.");
        }
    }
}
