package io.omnirelay.cli.input;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.charset.Charset;

/** The errors for input files that cannot be read or parsed. {@link OptionValues} has those for options. */
public final class InputErrors {
    private InputErrors() {}

    static RegistryException unreadable(String name, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                name + " cannot be read: " + FileErrors.reason(cause),
                "Specify a YAML or JSON file, or - for standard input.",
                cause);
    }

    public static RegistryException wrongEncoding(String file, Charset charset, long line) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " is not valid " + charset + " in line " + line,
                "Find out its encoding, such as windows-1252, windows-1251, gbk or shift_jis, and convert it with"
                        + " iconv -f ENCODING -t utf-8. Check that line afterwards, because a wrong encoding garbles"
                        + " the text without an error.");
    }

    /** ASCII text in UTF-16 or UTF-32 is also valid UTF-8, and only its zero bytes show the mistake. */
    public static RegistryException zeroBytes(String file) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file
                        + " contains zero bytes, so it is binary, or in an encoding such as UTF-16 without a byte order mark",
                "Save it as UTF-8, or convert it with iconv -f ENCODING -t utf-8.");
    }

    static RegistryException tooLarge(String file, int bytesMax) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " is larger than " + (bytesMax >> 20) + " MiB, the limit of this command",
                "For a file of records, use omnirelay mesh import FILE, which has no size limit for such files. For keys from etcd or Consul, export and import one prefix at a time.");
    }

    static RegistryException empty(String file) {
        return RegistryException.of(ErrorCode.INVALID_REQUEST, file + " is empty", "Provide YAML or JSON content.");
    }

    static RegistryException malformed(String file, String syntaxError) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " is malformed: " + syntaxError,
                "Nothing was sent. Correct the file.");
    }

    public static RegistryException invalidContent(String file, String problems) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, file + ": " + problems, "Nothing was sent. Correct the file.");
    }
}
