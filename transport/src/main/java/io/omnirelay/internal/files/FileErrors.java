package io.omnirelay.internal.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns an {@link IOException} into a readable reason, because its message often contains only the file's name. */
public final class FileErrors {
    private static final Map<Class<?>, String> REASONS = Map.of(
            NoSuchFileException.class, "no such file or directory",
            AccessDeniedException.class, "permission denied",
            NotDirectoryException.class, "not a directory",
            DirectoryNotEmptyException.class, "the directory is not empty",
            FileAlreadyExistsException.class, "the file already exists",
            FileSystemLoopException.class, "too many levels of symbolic links");

    private FileErrors() {}

    /** Returns the reason without the file's name, for example {@code permission denied}. */
    public static String reason(Exception e) {
        String detail = detail(e);
        return detail == null || detail.isBlank() ? e.getClass().getSimpleName() : decapitalize(detail);
    }

    /** Returns the reason preceded by the file's name, if the exception has one. */
    public static String describe(Exception e) {
        if (e instanceof FileNotFoundException) {
            return String.valueOf(e.getMessage());
        }
        String file = e instanceof FileSystemException fileSystemError ? fileSystemError.getFile() : null;
        return file == null ? reason(e) : file + ": " + reason(e);
    }

    private static @Nullable String detail(Exception e) {
        if (e instanceof FileSystemException fileSystemError) {
            String known = REASONS.get(e.getClass());
            return known != null ? known : fileSystemError.getReason();
        }
        if (e instanceof CharacterCodingException) {
            return "the file is not in UTF-8; save it with that encoding";
        }
        return e instanceof FileNotFoundException ? parenthesizedPart(e.getMessage()) : e.getMessage();
    }

    /** Returns the part in parentheses of a message like "/x (Permission denied)". */
    private static @Nullable String parenthesizedPart(@Nullable String message) {
        return message == null || !message.endsWith(")")
                ? message
                : message.substring(message.lastIndexOf('(') + 1, message.length() - 1);
    }

    /** Lowercases the first letter, unless the reason begins with an acronym. */
    private static String decapitalize(String reason) {
        boolean isCapitalizedWord = reason.length() > 1 && Character.isLowerCase(reason.charAt(1));
        return isCapitalizedWord ? Character.toLowerCase(reason.charAt(0)) + reason.substring(1) : reason;
    }
}
