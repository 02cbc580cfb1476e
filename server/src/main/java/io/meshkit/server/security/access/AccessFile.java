package io.meshkit.server.security.access;

import com.google.protobuf.ByteString;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.options.Scope;
import io.meshkit.server.runtime.calls.Scopes;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.RawSetting;
import io.meshkit.server.runtime.config.YamlSource;
import io.meshkit.v1.Binding;
import io.meshkit.v1.SeedAccessRequest;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed access file, a YAML file that lists the initial principals of a new registry. Each has scopes (access
 * levels such as mesh.read or mesh.admin) and a SPIFFE id, the SHA-256 hash of a bearer token, or both. The file never
 * contains a token itself.
 *
 * <p>On the first start, {@link #seed} turns these principals into replicated role bindings and tokens. From then on,
 * those records are used instead of the file. Immutable.
 */
public final class AccessFile {
    private static final Pattern KEY =
            Pattern.compile("principals\\[(\\d+)]\\.(name|spiffe|token-sha256|scopes\\[\\d+])");
    private static final Pattern HASH = Pattern.compile("[0-9a-fA-F]{64}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@:/-]{0,127}");

    private static final Pattern SPIFFE = Pattern.compile("spiffe://[A-Za-z0-9._/-]{1,247}");

    private record Entry(
            String name, Scope widestScope, @Nullable String spiffe, byte @Nullable [] tokenHash) {
        /** Returns the token's principal. An entry with both a certificate and a token is a single principal. */
        String tokenPrincipal() {
            return spiffe == null ? name : spiffe;
        }
    }

    private final List<Entry> entries;

    private AccessFile(List<Entry> entries) {
        this.entries = List.copyOf(entries);
    }

    /**
     * Loads the file. A missing file yields no principals, which is fine once there are access records.
     *
     * @throws ConfigException listing every problem in the file
     */
    public static AccessFile load(Path file) throws ConfigException {
        if (!Files.exists(file)) {
            return new AccessFile(List.of());
        }
        try {
            return parse(String.valueOf(file.getFileName()), TextFiles.read(file));
        } catch (IOException e) {
            throw new ConfigException(List.of("access.file: " + file + " cannot be read: " + FileErrors.describe(e)));
        }
    }

    static AccessFile parse(String fileName, String document) throws ConfigException {
        List<String> problems = new ArrayList<>();
        Map<Integer, Map<String, RawSetting>> byIndex = new LinkedHashMap<>();
        YamlSource.flatten(fileName, document, problems).forEach((key, raw) -> {
            Matcher matcher = KEY.matcher(key);
            if (matcher.matches()) {
                byIndex.computeIfAbsent(Integer.valueOf(matcher.group(1)), i -> new LinkedHashMap<>())
                        .put(matcher.group(2), raw);
            } else {
                problems.add(raw.origin() + ": " + key
                        + ": no such key; the file must have a list called principals, whose entries have name,"
                        + " scopes (a list, such as [mesh.read]), spiffe and token-sha256");
            }
        });
        List<Entry> entries = new ArrayList<>();
        List<String> labels = new ArrayList<>();
        byIndex.forEach((index, fields) -> {
            RawSetting name = fields.get("name");
            String label = "principals[" + index + "]"
                    + (name != null && NAME.matcher(name.text()).matches() ? " (" + name.text() + ")" : "");
            labels.add(label);
            entries.add(parseEntry(fileName + ": " + label, fields, problems));
        });
        checkUnique(fileName, entries, labels, problems);
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return new AccessFile(entries);
    }

    private static Entry parseEntry(String location, Map<String, RawSetting> fields, List<String> problems) {
        RawSetting name = fields.get("name");
        RawSetting spiffe = fields.get("spiffe");
        RawSetting hash = fields.get("token-sha256");
        if (name == null) {
            problems.add(location + ": name must be given");
        } else if (!NAME.matcher(name.text()).matches() || Caller.isReserved(name.text())) {
            problems.add(location + ": name '" + name.text()
                    + "' must be 1 to 128 characters (letters, digits and . _ @ : / -),"
                    + " must start with a letter or digit, and must not start with any of "
                    + Caller.RESERVED);
        }
        if (spiffe == null && hash == null) {
            problems.add(location + ": spiffe or token-sha256 must be given");
        }
        if (spiffe != null && !SPIFFE.matcher(spiffe.text()).matches()) {
            problems.add(location + ": spiffe must start with spiffe://, continue with only letters, digits and . _ / -"
                    + " (no wildcards), and have no more than 256 characters");
        }
        byte[] hashBytes = null;
        if (hash != null) {
            if (HASH.matcher(hash.text()).matches()) {
                hashBytes = HexFormat.of().parseHex(hash.text());
            } else {
                problems.add(location + ": token-sha256 must be 64 hex digits");
            }
        }
        Scope widestScope = parseWidestScope(location, fields, problems);
        return new Entry(
                name == null ? "" : name.text(), widestScope, spiffe == null ? null : spiffe.text(), hashBytes);
    }

    private static Scope parseWidestScope(String location, Map<String, RawSetting> fields, List<String> problems) {
        Scope widestScope = Scope.SCOPE_UNSPECIFIED;
        for (Map.Entry<String, RawSetting> field : fields.entrySet()) {
            if (field.getKey().startsWith("scopes[")) {
                String name = field.getValue().text();
                Optional<Scope> scope = Scopes.ofName(name);
                if (scope.isEmpty()) {
                    problems.add(location + ": the scope '" + name + "' is not one of " + Scopes.names());
                }
                widestScope = Scopes.wider(widestScope, scope.orElse(Scope.SCOPE_UNSPECIFIED));
            }
        }
        if (widestScope == Scope.SCOPE_UNSPECIFIED && problems.isEmpty()) {
            problems.add(location + ": scopes must include at least one of " + Scopes.names());
        }
        return widestScope;
    }

    private static void checkUnique(String fileName, List<Entry> entries, List<String> labels, List<String> problems) {
        for (int i = 0; i < entries.size(); i++) {
            for (int j = 0; j < i; j++) {
                Entry entry = entries.get(i);
                Entry earlierEntry = entries.get(j);
                boolean sameSpiffe = entry.spiffe() != null && entry.spiffe().equals(earlierEntry.spiffe());
                boolean sameToken =
                        entry.tokenHash() != null && MessageDigest.isEqual(entry.tokenHash(), earlierEntry.tokenHash());
                if (entry.name().equals(earlierEntry.name()) || sameSpiffe || sameToken) {
                    String key = sameToken ? "token-sha256" : sameSpiffe ? "SPIFFE id" : "name";
                    problems.add(fileName + ": " + labels.get(j) + " and " + labels.get(i) + " share the same " + key
                            + "; give each its own");
                }
            }
        }
    }

    public boolean hasAdmin() {
        return entries.stream().anyMatch(entry -> entry.widestScope() == Scope.SCOPE_ADMIN);
    }

    /** Returns the widest scope of the principal or SPIFFE id, or UNSPECIFIED if the file does not list it. */
    Scope scope(String principal) {
        Scope widestScope = Scope.SCOPE_UNSPECIFIED;
        for (Entry entry : entries) {
            if ((entry.tokenHash() != null && entry.name().equals(principal)) || principal.equals(entry.spiffe())) {
                widestScope = Scopes.wider(widestScope, entry.widestScope());
            }
        }
        return widestScope;
    }

    /** Returns the file's token with this id, which is derived from the token's hash. */
    Optional<AccessState.Token> token(String id) {
        for (Entry entry : entries) {
            if (entry.tokenHash() != null && TokenText.fileId(entry.tokenHash()).equals(id)) {
                return Optional.of(
                        new AccessState.Token(entry.tokenPrincipal(), ByteString.copyFrom(entry.tokenHash())));
            }
        }
        return Optional.empty();
    }

    /** Returns the request that creates the registry's first access records from the file's principals. */
    public SeedAccessRequest seed() {
        SeedAccessRequest.Builder seed = SeedAccessRequest.newBuilder();
        for (Entry entry : entries) {
            String role = Scopes.name(entry.widestScope());
            if (entry.spiffe() != null) {
                seed.addBindings(
                        Binding.newBuilder().setPrincipal(entry.spiffe()).setRole(role));
            }
            if (entry.tokenHash() != null) {
                seed.addBindings(Binding.newBuilder().setPrincipal(entry.name()).setRole(role));
                seed.addTokensBuilder()
                        .setSecretSha256(ByteString.copyFrom(entry.tokenHash()))
                        .getTokenBuilder()
                        .setId(TokenText.fileId(entry.tokenHash()))
                        .setPrincipal(entry.tokenPrincipal())
                        .setDescription("from the access file of the first start");
            }
        }
        return seed.build();
    }
}
