package io.meshkit.server.security.access;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.options.Scope;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.v1.Credential;

/** Callers and their rights for tests of what lies behind the access check. */
public final class TestAccess {
    private TestAccess() {}

    /** Somebody who holds the scope everywhere. */
    public static Principal principal(String name, Scope scope) {
        Caller caller =
                new Caller(name, Credential.newBuilder().setMethod("test").build());
        return new Principal(Grants.globalScope(caller, scope));
    }

    /** Rights by the replica's records; without any, the tester may do everything. */
    public static ReadAuthorizer rights(Replica replica) {
        return new ReadAuthorizer(state(replica), denials());
    }

    public static AccessState state(Replica replica) {
        try {
            return new AccessState(
                    AccessFile.parse(
                            "access.yaml",
                            "principals: [{name: tester, scopes: [mesh.admin], token-sha256: " + "00".repeat(32)
                                    + "}]"),
                    replica,
                    NodeClock.system());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    public static TokenUses uses() {
        return new TokenUses(() -> 0, () -> 0);
    }

    public static Denials denials() {
        return new Denials(new MetricRegistry(), new DenialBuffer("node-1", () -> 8, () -> 0));
    }
}
