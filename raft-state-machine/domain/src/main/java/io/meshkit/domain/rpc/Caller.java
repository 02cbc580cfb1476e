package io.meshkit.domain.rpc;

import io.meshkit.v1.Command;
import io.meshkit.v1.Credential;
import java.util.List;

/**
 * The authenticated sender of a command or query, as recorded in the Raft log and used for authorization.
 *
 * @param principal the caller's identity, such as a SPIFFE id, which appears in audit entries
 * @param credential how the caller authenticated; its method is empty in commands that predate replicated access
 *     control
 */
public record Caller(String principal, Credential credential) {
    /** The credential method of internal commands, which only the Raft leader creates. */
    public static final String SYSTEM = "system";

    /** The credential method of tokens that the registry has issued. */
    public static final String TOKEN_METHOD = "token";

    /** The credential method of client certificates; the credential's id is the serial number. */
    public static final String MTLS_METHOD = "mtls";

    /** The credential method of join tokens, which can only be exchanged for a certificate and have no bindings. */
    public static final String JOIN_METHOD = "join";

    /** The credential method of JWTs, which an external issuer has signed. */
    public static final String JWT_METHOD = "jwt";

    /** Prefixes of principals that are reserved for the registry. */
    public static final List<String> RESERVED = List.of("meshkit:", "system:");

    public static Caller of(Command command) {
        return new Caller(command.getPrincipal(), command.getCredential());
    }

    public boolean isSystem() {
        return credential.getMethod().equals(SYSTEM);
    }

    /** Returns true if the principal is reserved, so that no client can have it. */
    public static boolean isReserved(String principal) {
        return RESERVED.stream().anyMatch(principal::startsWith);
    }

    /** Returns the credential as shown in audit entries, "method/id"; empty for internal commands. */
    public String credentialLabel() {
        if (isSystem() || credential.getMethod().isEmpty()) {
            return "";
        }
        return credential.getId().isEmpty()
                ? credential.getMethod()
                : credential.getMethod() + "/" + credential.getId();
    }
}
