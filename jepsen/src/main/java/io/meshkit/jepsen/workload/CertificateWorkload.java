package io.meshkit.jepsen.workload;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.util.Durations;
import io.meshkit.client.JoinTicket;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.IssueJoinTokenResponse;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.RevokeCertificatesRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The fault-test workload for certificate revocation. Clients obtain certificates with a join token, and read and write
 * with them at every node. Certificates are revoked regularly, and clients keep trying to use them on connections that
 * are still open.
 *
 * <p>Each certificate has an identity that is never issued again, so any successful use after its revocation is a
 * violation. The history records joins and revocations as {@code rbac-grant} and {@code rbac-revoke}, so that the
 * access control checker applies. The detail {@code idem} is the request id.
 */
final class CertificateWorkload implements Workload {
    private static final String ROLE = "jepsen";
    private static final int KEYS = 3;
    private static final int VALID_CERTIFICATES = 3;
    /** The number of revoked certificates that clients keep trying to use. */
    private static final int REVOKED_CERTIFICATES = 3;

    private static final int REVOKED_USE_PERCENT = 35;
    private static final int READ_PERCENT = 50; // the rest are writes
    /** Limits the revocations per run, because each new certificate costs handshakes with every node. */
    private static final long REVOCATIONS = 40;

    private static final long OPERATIONS_PER_REVOCATION_MIN = 50;

    private final Random random;
    private final long operationsPerRevocation;
    private final WorkloadCertificates certificates = new WorkloadCertificates();
    private final Deque<String> validNames = new ArrayDeque<>();
    private final Deque<String> revokedNames = new ArrayDeque<>();
    private long operationsSinceRevocation;
    private int joinsInFlight;
    private int nameCount;
    private long requestCount;
    private @Nullable JoinTicket ticket;

    CertificateWorkload(WorkloadParameters parameters) {
        this.random = parameters.random();
        this.operationsPerRevocation =
                Math.max(OPERATIONS_PER_REVOCATION_MIN, parameters.operationsPlanned() / REVOCATIONS);
        for (int i = 0; i < VALID_CERTIFICATES; i++) {
            validNames.add(newName());
        }
    }

    @Override
    public String name() {
        return "certificate";
    }

    private String newName() {
        return "cert-" + ++nameCount;
    }

    @Override
    public void setUp(NodeClient client) {
        IssueJoinTokenResponse issued = SetupCalls.call(
                client,
                BootstrapServiceGrpc.getIssueJoinTokenMethod(),
                IssueJoinTokenRequest.newBuilder()
                        .setSpiffeId("workload/" + ROLE + "/*")
                        .setRole(ROLE)
                        .setUsesMax(10_000)
                        .setTtl(Durations.fromDays(7))
                        .build());
        ticket = JoinTicket.parse(issued.getSecret());
        SetupCalls.call(
                client,
                AccessServiceGrpc.getGrantAccessMethod(),
                GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setId("of-certificates")
                                .setGroup(issued.getJoinToken().getSpiffeId())
                                .setRole("mesh.operate"))
                        .build());
        for (String name : validNames) {
            certificates.join(client, ticket, spiffePath(name), name, "setup-" + name);
        }
    }

    private static String spiffePath(String name) {
        return "workload/" + ROLE + "/" + name;
    }

    @Override
    public synchronized Op next(int thread, long process) {
        operationsSinceRevocation++;
        if (validNames.size() + joinsInFlight < VALID_CERTIFICATES) {
            joinsInFlight++;
            return mutation("rbac-grant", newName(), new JsonPrimitive(ROLE));
        }
        if (validNames.size() == VALID_CERTIFICATES && operationsSinceRevocation >= operationsPerRevocation) {
            operationsSinceRevocation = 0;
            String name = validNames.removeFirst();
            revokedNames.add(name);
            if (revokedNames.size() > REVOKED_CERTIFICATES) {
                revokedNames.removeFirst();
            }
            return mutation("rbac-revoke", name, JsonNull.INSTANCE);
        }
        Deque<String> candidates =
                !revokedNames.isEmpty() && random.nextInt(100) < REVOKED_USE_PERCENT ? revokedNames : validNames;
        String name = List.copyOf(candidates).get(random.nextInt(candidates.size()));
        String key = "x" + random.nextInt(KEYS);
        Op op = random.nextInt(100) < READ_PERCENT
                ? new Op("read", key)
                : mutation("write", key, new JsonPrimitive(++requestCount));
        return op.with("principal", name);
    }

    private Op mutation(String operationName, String key, JsonElement value) {
        return new Op(operationName, key, value).with("idem", "certificate-" + ++requestCount);
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        // f is Jepsen's name for the type of an operation.
        return switch (op.f()) {
            case "rbac-grant" -> join(op, client);
            case "rbac-revoke" -> revoke(op, client);
            case "read", "write" -> Registers.execute(op, clientFor(op, client));
            default -> throw new IllegalArgumentException("unknown operation: " + op);
        };
    }

    /** Returns a client with the operation's certificate, or the administrator's client for final reads. */
    private NodeClient clientFor(Op op, NodeClient client) {
        return op.details().has("principal")
                ? certificates.clientWith(op.details().get("principal").getAsString(), client)
                : client;
    }

    /** Requests a certificate. If the request fails, a later operation requests another one. */
    private Completion join(Op op, NodeClient client) {
        String name = String.valueOf(op.key());
        JoinTicket joinTicket = ticket;
        if (joinTicket == null) {
            throw new IllegalStateException("the workload was not set up before operation " + op);
        }
        boolean joined = false;
        try {
            MutationResult result = certificates.join(
                    client,
                    joinTicket,
                    spiffePath(name),
                    name,
                    Registers.options(op).getRequestId());
            joined = true;
            return Completion.succeeded(op.value(), result);
        } finally {
            onJoinFinished(name, joined);
        }
    }

    private synchronized void onJoinFinished(String name, boolean joined) {
        joinsInFlight--;
        if (joined) {
            validNames.add(name);
        }
    }

    private Completion revoke(Op op, NodeClient client) {
        return Completion.succeeded(
                op.value(),
                client.call(
                                BootstrapServiceGrpc.getRevokeCertificatesMethod(),
                                RevokeCertificatesRequest.newBuilder()
                                        .setOptions(Registers.options(op))
                                        .setSerial(certificates.serial(String.valueOf(op.key())))
                                        .build())
                        .getResult());
    }

    @Override
    public List<Op> finalReads() {
        return IntStream.range(0, KEYS).mapToObj(i -> new Op("read", "x" + i)).toList();
    }

    /**
     * Makes the test read the audit log at the end, which the checker needs to resolve joins with an unknown outcome.
     */
    @Override
    public RecordMapping recordMapping() {
        return DocumentRegisters.RECORDS;
    }
}
