package io.meshkit.jepsen.workload;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.RevokeAccessRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The fault-test workload for access control, which checks that revocations take effect. An administrator binds
 * principals to a role and removes the bindings again, at any node. Meanwhile the principals read and write at every
 * node, each with its own token. An operation's {@code idem} detail is its request id.
 */
final class RbacWorkload implements Workload {
    private static final int PRINCIPALS = 3;
    private static final String ROLE = "mesh.operate";
    private static final int GRANT_PERCENT = 12;
    private static final int REVOKE_PERCENT = 12;
    private static final int READ_PERCENT = 38; // the rest are writes

    private final Random random;
    /** The bearer tokens by principal, which are issued before the load starts. */
    private final Map<String, String> tokens = new LinkedHashMap<>();

    private long requestCount;

    RbacWorkload(WorkloadParameters parameters) {
        this.random = parameters.random();
    }

    @Override
    public String name() {
        return "rbac";
    }

    @Override
    public void setUp(NodeClient client) {
        for (int i = 0; i < PRINCIPALS; i++) {
            String principal = principal(i);
            IssueTokenResponse issued = SetupCalls.call(
                    client,
                    AccessServiceGrpc.getIssueTokenMethod(),
                    IssueTokenRequest.newBuilder().setPrincipal(principal).build());
            if (issued.getSecret().isEmpty()) {
                throw new IllegalStateException("no secret for " + principal + ": " + issued.getResult());
            }
            tokens.put(principal, issued.getSecret());
        }
    }

    private static String principal(int principalIndex) {
        return "jepsen-" + principalIndex;
    }

    @Override
    public Op next(int thread, long process) {
        int principalIndex = random.nextInt(PRINCIPALS);
        int roll = random.nextInt(100);
        Op op;
        if (roll < GRANT_PERCENT) {
            op = new Op("rbac-grant", principal(principalIndex), new JsonPrimitive(ROLE));
        } else if (roll < GRANT_PERCENT + REVOKE_PERCENT) {
            op = new Op("rbac-revoke", principal(principalIndex));
        } else {
            boolean reads = roll < GRANT_PERCENT + REVOKE_PERCENT + READ_PERCENT;
            JsonElement value = reads ? JsonNull.INSTANCE : new JsonPrimitive(++requestCount);
            op = new Op(reads ? "read" : "write", "b" + principalIndex, value)
                    .with("principal", principal(principalIndex));
        }
        if (!isReadOnly(op)) {
            op.details().addProperty("idem", "rbac-" + ++requestCount);
        }
        return op;
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        // As in Jepsen, f() is the operation's name.
        return switch (op.f()) {
            case "rbac-grant" -> grant(op, client);
            case "rbac-revoke" -> revoke(op, client);
            case "read", "write" -> Registers.execute(op, clientFor(op, client));
            default -> throw new IllegalArgumentException("unknown operation: " + op);
        };
    }

    private NodeClient clientFor(Op op, NodeClient client) {
        String token = tokens.get(op.details().get("principal").getAsString());
        if (token == null) {
            throw new IllegalStateException("the workload was not set up before operation " + op);
        }
        return client.withToken(token);
    }

    private static Completion grant(Op op, NodeClient client) {
        return Completion.succeeded(
                op.value(),
                client.call(
                                AccessServiceGrpc.getGrantAccessMethod(),
                                GrantAccessRequest.newBuilder()
                                        .setOptions(Registers.options(op))
                                        .setBinding(Binding.newBuilder()
                                                .setId(bindingId(op))
                                                .setPrincipal(String.valueOf(op.key()))
                                                .setRole(ROLE))
                                        .build())
                        .getResult());
    }

    private static Completion revoke(Op op, NodeClient client) {
        return Completion.succeeded(
                op.value(),
                client.call(
                                AccessServiceGrpc.getRevokeAccessMethod(),
                                RevokeAccessRequest.newBuilder()
                                        .setOptions(Registers.options(op))
                                        .setId(bindingId(op))
                                        .build())
                        .getResult());
    }

    private static String bindingId(Op op) {
        return "of-" + op.key();
    }

    @Override
    public List<Op> finalReads() {
        return IntStream.range(0, PRINCIPALS)
                .mapToObj(i -> new Op("read", "b" + i).with("principal", principal(i)))
                .toList();
    }

    /** Requests the audit log at the end of the run. The checker needs it to resolve grants with an unknown outcome. */
    @Override
    public RecordMapping recordMapping() {
        return DocumentRegisters.RECORDS;
    }
}
