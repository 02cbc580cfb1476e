package io.meshkit.domain.access;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.access.TokenKind.TOKEN;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.records.UpkeepHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.Binding;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.RecordAuthoritiesRequest;
import io.meshkit.v1.RecordDenialsRequest;
import io.meshkit.v1.RecordTokenUseRequest;
import io.meshkit.v1.SeedAccessRequest;
import java.util.List;

/**
 * Handles the internal access control commands, which only the Raft leader itself may propose. They create the initial
 * role bindings and tokens ("seed"), and record the certificate authorities, denied requests (for the audit log) and
 * the last use of tokens.
 */
public final class SystemHandlers {
    private SystemHandlers() {}

    public static List<CommandHandler<?>> all() {
        // Each handler consists of the request type, its validation, and its effect on the state.
        return List.of(
                UpkeepHandler.accepting(
                        SeedAccessRequest.getDefaultInstance(), SystemHandlers::checkSeed, SystemHandlers::seed),
                UpkeepHandler.accepting(
                        RecordAuthoritiesRequest.getDefaultInstance(),
                        (request, check) -> {},
                        RecordedAuthorities::mergeAndStore),
                UpkeepHandler.accepting(
                        RecordDenialsRequest.getDefaultInstance(),
                        SystemHandlers::checkDenials,
                        (context, request) -> context.recordDenials(request.getAttemptsList())),
                UpkeepHandler.accepting(
                        RecordTokenUseRequest.getDefaultInstance(),
                        SystemHandlers::checkTokenUses,
                        (context, request) -> request.getUsesList()
                                .forEach(use -> TokenKind.recordUse(
                                        context, use.getTokenId(), context.timeMs() - use.getAgoMs()))));
    }

    private static void checkSeed(SeedAccessRequest request, Check check) {
        check.that(request.getBindingsCount() > 0, () -> Errors.emptyList("bindings"));
        for (int i = 0; i < request.getBindingsCount() && check.isClean(); i++) {
            AccessChecks.checkBinding(request.getBindings(i), check);
        }
        for (int i = 0; i < request.getTokensCount() && check.isClean(); i++) {
            check.id(
                    "tokens[" + i + "].token.id",
                    request.getTokens(i).getToken().getId());
            AccessChecks.checkPrincipal(
                    "tokens[" + i + "].token.principal",
                    request.getTokens(i).getToken().getPrincipal(),
                    check);
        }
    }

    /**
     * Creates the initial access records. Only the first such command takes effect, because two leaders may each have
     * proposed one. A command with {@code restore} set adds or updates its records and removes none.
     */
    private static void seed(CommandContext context, SeedAccessRequest request) {
        // The access revision is 0 until the first role, binding or token is stored.
        if (context.accessRevision() > 0 && !request.getRestore()) {
            return;
        }
        for (Binding binding : request.getBindingsList()) {
            Binding bindingWithId = BindingHandlers.withId(binding);
            // Replication from another region would overwrite this binding, so give its id the prefix that exempts it
            // from replication.
            if (context.region().isRecordReplicated(BINDING.refOf(bindingWithId))) {
                bindingWithId = bindingWithId.toBuilder()
                        .setId(ReplicatedScope.LOCAL_BINDING + bindingWithId.getId())
                        .build();
            }
            RecordRef<Binding> ref = BINDING.ref(bindingWithId.getId());
            Blocks.lift(context, bindingWithId);
            Binding current = BINDING.get(context.view(), ref);
            if (current == null) {
                context.create(ref, bindingWithId);
            } else if (request.getRestore() && !BINDING.sameContent(current, bindingWithId)) {
                context.change(ref, current, bindingWithId);
            }
        }
        for (SeedAccessRequest.SeedToken token : request.getTokensList()) {
            String id = token.getToken().getId();
            if (!TOKEN.exists(context.view(), TOKEN.ref(id))) {
                context.create(TOKEN.ref(id), token.getToken());
                TokenKind.putSecretHash(context, id, token.getSecretSha256());
            }
        }
    }

    private static void checkTokenUses(RecordTokenUseRequest request, Check check) {
        check.that(request.getUsesCount() > 0, () -> Errors.emptyList("uses"))
                .atMost(DomainLimits.TOKEN_USES_PER_COMMAND_MAX, request.getUsesCount(), "uses", "elements");
        for (int i = 0; i < request.getUsesCount() && check.isClean(); i++) {
            long agoMs = request.getUses(i).getAgoMs();
            String field = "uses[" + i + "]";
            check.id(field + ".tokenId", request.getUses(i).getTokenId())
                    .that(agoMs >= 0, () -> Errors.negative(field + ".agoMs", agoMs));
        }
    }

    private static void checkDenials(RecordDenialsRequest request, Check check) {
        check.that(request.getAttemptsCount() > 0, () -> Errors.emptyList("attempts"))
                .atMost(DomainLimits.DENIALS_PER_COMMAND_MAX, request.getAttemptsCount(), "attempts", "elements");
        for (int i = 0; i < request.getAttemptsCount() && check.isClean(); i++) {
            DeniedAttempt attempt = request.getAttempts(i);
            String field = "attempts[" + i + "].";
            check.text(field + "actor", attempt.getActor(), DomainLimits.PRINCIPAL_BYTES_MAX)
                    .text(field + "credential", attempt.getCredential(), DomainLimits.PRINCIPAL_BYTES_MAX)
                    .text(field + "verb", attempt.getVerb())
                    .text(field + "code", attempt.getCode())
                    .text(field + "message", attempt.getMessage(), DomainLimits.DENIAL_MESSAGE_BYTES_MAX)
                    .text(field + "node", attempt.getNode())
                    .that(attempt.getCount() > 0, () -> Errors.notPositive(field + "count", attempt.getCount()));
        }
    }
}
