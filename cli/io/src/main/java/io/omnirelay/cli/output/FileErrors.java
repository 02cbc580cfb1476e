package io.omnirelay.cli.output;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import org.jspecify.annotations.Nullable;

/** Turns an {@link IOException} into a readable reason, because its message often contains only the file's name. */
public final class FileErrors {
    private FileErrors() {}

    /** Returns the reason without the file's name, for example {@code permission denied}. */
    public static String reason(IOException e) {
        String detail = switch (e) {
            case NoSuchFileException missing -> "no such file or directory";
            case AccessDeniedException denied -> "permission denied";
            case NotDirectoryException file -> "not a directory";
            case DirectoryNotEmptyException notEmpty -> "the directory is not empty";
            case FileAlreadyExistsException alreadyExists -> "the file already exists";
            case FileSystemLoopException loop -> "too many levels of symbolic links";
            case FileSystemException fileSystemError -> fileSystemError.getReason();
            case FileNotFoundException notFound -> parenthesizedPart(notFound.getMessage());
            default -> e.getMessage();
        };
        return detail == null || detail.isBlank() ? e.getClass().getSimpleName() : decapitalize(detail);
    }

    /** Returns the reason preceded by the file's name, if the exception has one. */
    public static String describe(IOException e) {
        if (e instanceof FileNotFoundException) {
            return String.valueOf(e.getMessage());
        }
        String file = e instanceof FileSystemException fileSystemError ? fileSystemError.getFile() : null;
        return file == null ? reason(e) : file + ": " + reason(e);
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
