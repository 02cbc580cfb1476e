package io.omnirelay.transport.tls;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Describes failures to load TLS files. */
final class TlsErrors {
    private TlsErrors() {}

    /** Returns the exception's message, and adds the reason where the JDK reports only the file's name. */
    static String describe(Exception e) {
        String message = String.valueOf(e.getMessage());
        if (e instanceof NoSuchFileException) {
            return message + ": no such file";
        }
        return e instanceof AccessDeniedException ? message + ": permission denied" : message;
    }
}
