package io.meshkit.domain.access;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.Command;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that issuers of JWTs choose, such as {@code jwt:auth0|64f0} or {@code jwt:Platform Team}. After a prefix
 * that ends with a colon, a principal or group may contain any visible character.
 */
public final class ExternalNames {
    /** Followed by an issuer's name and a colon, this begins the names from that issuer. */
    public static final String NAMED_ISSUER_PREFIX = "jwt.";

    public static final int BYTES_MAX = 256;

    private static final Pattern PREFIXED = Pattern.compile("(?!spiffe:)[A-Za-z0-9][A-Za-z0-9._@/+=-]*:.*[^ ]");

    /** Lists ranges, because Unicode's categories differ between Java versions, and so could the replicas. */
    private static final Pattern VISIBLE = Pattern.compile("[^\\x00-\\x1F\\x7F-\\x9F\\xAD\\x{61C}\\x{200B}-\\x{200F}"
            + "\\x{2028}-\\x{202E}\\x{2060}-\\x{206F}\\x{D800}-\\x{DFFF}\\x{FEFF}]+");

    private ExternalNames() {}

    static boolean isValid(String name) {
        return isVisible(name) && PREFIXED.matcher(name).matches();
    }

    /** Returns true if the text has 1 to {@link #BYTES_MAX} bytes, and no control or formatting character. */
    public static boolean isVisible(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX
                && VISIBLE.matcher(text).matches();
    }

    /** Returns the feature level that the command's names require. Earlier versions would reject them. */
    public static int neededLevel(Command command) {
        Stream<String> names = switch (command.getOperationCase()) {
            case GRANT_ACCESS ->
                Stream.of(
                        command.getGrantAccess().getBinding().getPrincipal(),
                        command.getGrantAccess().getBinding().getGroup());
            case ISSUE_TOKEN ->
                Stream.concat(
                        Stream.of(command.getIssueToken().getPrincipal()),
                        command.getIssueToken().getGroupsList().stream());
            case PUT_ACTION_POLICY -> command.getPutActionPolicy().getActionPolicy().getApproversList().stream();
            default -> Stream.empty();
        };
        return names.anyMatch(name -> isValid(name) && !AccessChecks.isPlainName(name))
                ? FeatureLevel.EXTERNAL_NAMES
                : FeatureLevel.FIRST;
    }
}
