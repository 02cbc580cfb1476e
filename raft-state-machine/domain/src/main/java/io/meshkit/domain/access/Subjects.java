package io.meshkit.domain.access;

import static io.meshkit.domain.access.TokenKind.TOKEN;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CallerRow;
import io.meshkit.v1.ErrorDetail;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a principal, group or approver that can match nobody, because whoever wrote it relies on it. The prefixes of
 * issuers are settings of the nodes, so the node that receives the request checks those.
 */
public final class Subjects {
    private static final String SPIFFE = "spiffe://";

    private Subjects() {}

    /** Returns the error for a name that matches nobody. */
    public static ErrorDetail unknown(String problem, String hint) {
        return Errors.ofField(
                ErrorCode.PRECONDITION_FAILED,
                "allowUnknownSubject",
                problem,
                hint + " To use the name anyway, add --allow-unknown-subject, or set allowUnknownSubject.");
    }

    static @Nullable ErrorDetail checkBinding(StoreView view, Binding binding) {
        return binding.hasGroup() ? checkGroup(binding.getGroup()) : checkPrincipal(view, binding.getPrincipal());
    }

    private static @Nullable ErrorDetail checkGroup(String group) {
        return group.startsWith(SPIFFE) && !group.endsWith("/*")
                ? unknown(
                        "no certificate is in the group " + group,
                        "The groups of a SPIFFE id end with /*. For one id, specify it as the principal.")
                : null;
    }

    private static @Nullable ErrorDetail checkPrincipal(StoreView view, String principal) {
        // A name without a prefix can get a token later.
        String owner = principal.contains(":") ? SeenCallers.ownerOfDisplayName(view, principal) : null;
        return owner == null
                ? null
                : unknown(
                        principal + " matches no user, because it is the display name of " + owner,
                        "Specify that principal.");
    }

    /** Checks an approver, which is a principal or a group. */
    public static @Nullable ErrorDetail checkApprover(StoreView view, String name) {
        if (name.contains(":")) {
            return checkPrincipal(view, name);
        }
        boolean isKnown = SeenCallers.find(view, name) != null
                || IndexScans.count(view, BindingKind.byPrincipalPrefix(name)) > 0
                || IndexScans.count(view, BindingKind.byGroupPrefix(name)) > 0
                || TOKEN.all(view).stream()
                        .anyMatch(token -> token.getPrincipal().equals(name)
                                || token.getGroupsList().contains(name));
        return isKnown
                ? null
                : unknown(
                        "the approver " + name + " matches no user, because no binding or token has that name",
                        "Specify the full name, such as jwt.NAME:GROUP, or grant the approver access first.");
    }

    /** Returns the groups of the principal's valid tokens and of its last sign-in. */
    public static SortedSet<String> knownGroups(StoreView view, String principal, long nowMs) {
        SortedSet<String> groups = new TreeSet<>();
        TokenKind.ofPrincipal(view, principal).stream()
                .filter(token -> TokenKind.expiresAtMs(token) > nowMs)
                .forEach(token -> groups.addAll(token.getGroupsList()));
        CallerRow seen = SeenCallers.find(view, principal);
        if (seen != null) {
            groups.addAll(seen.getCredential().getGroupsList());
        }
        return groups;
    }
}
