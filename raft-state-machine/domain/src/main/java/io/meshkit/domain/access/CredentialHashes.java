package io.meshkit.domain.access;

import io.meshkit.domain.bootstrap.JoinTokenKind;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.records.SecretRows;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CredentialHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Exports and imports the hashes of the secrets of bearer tokens and join tokens, for backup and restore. The hashes
 * are stored apart from the token records, so a backup has to read them separately.
 */
public final class CredentialHashes {
    /** The token kinds, in the order of their keys. */
    private static final List<String> KINDS = List.of(JoinTokenKind.JOIN_TOKEN.name(), TokenKind.TOKEN.name());

    private CredentialHashes() {}

    /**
     * Returns one page of hashes.
     *
     * @param afterKey the {@link #key} of the previous page's last hash, or empty
     */
    public static List<CredentialHash> list(StoreView view, String afterKey, int limit) {
        List<CredentialHash> hashes = new ArrayList<>();
        for (String kind : KINDS) {
            if (hashes.size() < limit) {
                secretRowsOf(kind).scan(view, afterKey.getBytes(StandardCharsets.UTF_8), (id, sha256) -> {
                    hashes.add(CredentialHash.newBuilder()
                            .setKind(kind)
                            .setId(id)
                            .setSha256(sha256)
                            .build());
                    return hashes.size() < limit;
                });
            }
        }
        return hashes;
    }

    public static String key(CredentialHash hash) {
        return secretRowsOf(hash.getKind()).prefix() + hash.getId();
    }

    public static void put(CommandContext context, CredentialHash hash) {
        secretRowsOf(hash.getKind()).put(context, hash.getId(), hash.getSha256());
    }

    private static SecretRows secretRowsOf(String kind) {
        return kind.equals(TokenKind.TOKEN.name()) ? TokenKind.SECRETS : JoinTokenKind.SECRETS;
    }
}
