package io.omnirelay.cli.input;

import io.meshkit.api.RegistryException;
import java.nio.charset.Charset;

/** The errors for input files that cannot be read or parsed. {@link OptionValues} has those for options. */
public final class InputErrors {
    private InputErrors() {}

    public static RegistryException wrongEncoding(String file, Charset charset, long line) {
        return RegistryException.invalid(
                file + " is not valid " + charset + " in line " + line,
                "Find out its encoding, such as windows-1252, windows-1251, gbk or shift_jis, and convert it with"
                        + " iconv -f ENCODING -t utf-8. Check that line afterwards, because a wrong encoding garbles"
                        + " the text without an error.");
    }

    /** ASCII text in UTF-16 or UTF-32 is also valid UTF-8, and only its zero bytes show the mistake. */
    public static RegistryException zeroBytes(String file) {
        return RegistryException.invalid(
                file
                        + " contains zero bytes, so it is binary, or in an encoding such as UTF-16 without a byte order"
                        + " mark",
                "Save it as UTF-8, or convert it with iconv -f ENCODING -t utf-8.");
    }

    public static RegistryException invalidContent(String file, String problems) {
        return RegistryException.invalid(file + ": " + problems, "Nothing was sent. Correct the file.");
    }
}
