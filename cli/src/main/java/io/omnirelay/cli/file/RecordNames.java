package io.omnirelay.cli.file;

/** Turns the keys and ids of other systems into names of records. */
final class RecordNames {
    private RecordNames() {}

    /** Slashes become dots, and other characters that a name cannot have become dashes. */
    static String of(String key) {
        return key.replace('/', '.').replaceAll("[^A-Za-z0-9._-]", "-").replaceFirst("^[._-]+", "");
    }
}
