package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.AccessToken;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import io.omnirelay.cli.output.Names;

/** The bearer tokens that the registry issues. */
final class TokenDescriptor extends RecordDescriptor<AccessToken> {

    TokenDescriptor() {
        key("id", "ID", "The token's id as shown in the list, not its secret.");

        verb("list", AccessServiceGrpc::getListTokensMethod);
        verb("get", AccessServiceGrpc::getGetTokenMethod, "Shows one token, without its secret.");

        filter("--principal PRINCIPAL", "principal", "Filter by principal (exact match).");
        filter("--batch ID", "batch_id", "Filter by batch (exact match).");
        search("id");

        columns.text("ID", AccessToken::getId)
                .text("PRINCIPAL", AccessToken::getPrincipal)
                .text("GROUPS", token -> String.join(",", token.getGroupsList()))
                .text("SCOPE-MAX", token -> AccessTexts.format(token.getScopeMax()))
                .text("BATCH", AccessToken::getBatchId)
                .important("EXPIRES", token -> Names.format(token.getExpiresAt()))
                .important("LAST-USED", token -> Names.format(token.getLastUsedAt()))
                .number("REVISION", token -> token.getMeta().getModRevision())
                .text("RENEWS-FOR", token -> token.hasRenewalPeriod() ? Names.format(token.getRenewalPeriod()) : "")
                .prose("DESCRIPTION", AccessToken::getDescription);
    }
}
