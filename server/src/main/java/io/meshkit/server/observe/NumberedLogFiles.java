package io.meshkit.server.observe;

import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Keeps earlier logs as FILE.1, FILE.2 and so on. Logback's own policy takes the whole path as a pattern, in which a
 * percent sign cannot be escaped.
 */
final class NumberedLogFiles extends RollingPolicyBase {
    private final Path file;
    private final int filesMax;

    NumberedLogFiles(Path file, int filesMax) {
        this.file = file;
        this.filesMax = filesMax;
    }

    @Override
    public void rollover() {
        try {
            for (int number = filesMax; number > 0; number--) {
                if (Files.exists(numbered(number - 1))) {
                    Files.move(numbered(number - 1), numbered(number), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (IOException e) {
            throw new RolloverFailure("failed to rotate " + file, e);
        }
    }

    private Path numbered(int number) {
        return number == 0 ? file : file.resolveSibling(file.getFileName() + "." + number);
    }

    @Override
    public String getActiveFileName() {
        return file.toString();
    }
}
