package io.omnirelay.cli.mesh.services;

import static io.omnirelay.cli.output.Json.quote;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the Secret Discovery Service (SDS) files for a generated Envoy bootstrap. These files only point to the PEM
 * files. They are needed because Envoy reloads a renewed PEM file only if it is referenced through SDS.
 *
 * @param certificateFile the SDS file for the client certificate and its key
 * @param caFile the SDS file for the CA
 */
record EnvoySecrets(Path certificateFile, Path caFile) {
    private static final String SECRET_TEMPLATE = """
            resources:
            - "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret
              name: %s
              %s
            """;

    /**
     * Writes the SDS files for the client certificate and the CA, and returns their paths.
     *
     * @param directory where to write; if null, the certificate's directory, or the working directory if that is
     *     read-only
     */
    static EnvoySecrets write(@Nullable Path directory, Path certificate, Path key, Path ca) {
        Path certificateDirectory =
                Objects.requireNonNull(certificate.toAbsolutePath().getParent());
        Path targetDirectory = (directory != null
                        ? directory
                        : Files.isWritable(certificateDirectory) ? certificateDirectory : Path.of(""))
                .toAbsolutePath();
        // Name the files after the certificate, because several credentials can share a directory.
        String baseName = String.valueOf(certificate.getFileName()).replaceFirst("\\.pem$", "");
        EnvoySecrets files = new EnvoySecrets(
                targetDirectory.resolve(baseName + ".sds.yaml"), targetDirectory.resolve(baseName + "-ca.sds.yaml"));
        try {
            Files.createDirectories(targetDirectory);
            write(
                    files.certificateFile,
                    "meshkit.certificate",
                    "tls_certificate: {certificate_chain: " + dataSource(certificate) + ", private_key: "
                            + dataSource(key) + "}");
            write(files.caFile, "meshkit.ca", "validation_context: {trusted_ca: " + dataSource(ca) + "}");
        } catch (IOException e) {
            throw RegistryException.invalid(
                    "cannot write Envoy's SDS files to " + targetDirectory + ": " + FileErrors.reason(e),
                    "Specify a writable directory with --sds-directory.");
        }
        return files;
    }

    private static void write(Path file, String name, String content) {
        OutputFile.write(file, out -> out.print(String.format(Locale.ROOT, SECRET_TEMPLATE, name, content)));
    }

    private static String dataSource(Path file) {
        return "{filename: " + quote(file.toAbsolutePath().toString()) + "}";
    }
}
