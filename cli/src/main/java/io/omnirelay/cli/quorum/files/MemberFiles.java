package io.omnirelay.cli.quorum.files;

import io.meshkit.api.RegistryException;
import io.meshkit.client.JoinAttempt;
import io.meshkit.client.JoinTicket;
import io.meshkit.client.JoinedIdentity;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.MemberAdmission;
import io.omnirelay.cli.output.FileOwners;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes the files of a new registry member for {@code quorum join}, in the same layout as a new quorum with one node.
 * They are created in a staging directory and moved into place at the end. The "join attempt" (the key pair and the
 * request id) is saved first, so that repeating the request after a crash yields the same certificate.
 */
public final class MemberFiles {
    private static final String ATTEMPT_FILE = "attempt";
    private static final Pattern LISTEN =
            Pattern.compile("(?m)^listen: \\{host: (?:\"([^\"]+)\"|([^,\"]+)), https-port: (\\d+)");

    private final Layout layout;
    private final Layout staging;
    private final String node;
    private final boolean directoryExists;

    public MemberFiles(Layout layout, String node) {
        Path directory = layout.directory();
        this.layout = layout;
        // An existing directory is reused, not replaced: it may be a link, a mount point, or the only writable place.
        this.directoryExists = Files.isDirectory(directory);
        this.staging = new Layout(
                directoryExists
                        ? directory.resolve(".joining")
                        : directory.resolveSibling("." + directory.getFileName() + ".joining"));
        this.node = node;
    }

    private Path attemptFile(Layout targetLayout) {
        return targetLayout.directory().resolve(ATTEMPT_FILE);
    }

    /** Returns true if the member's files are complete, and then deletes the saved join attempt. */
    public boolean finishIfComplete() throws IOException {
        if (!Files.exists(layout.config(node))) {
            return false;
        }
        Files.deleteIfExists(attemptFile(layout));
        return true;
    }

    /** Reads the node's address from its existing configuration. */
    public NodeSpec readNodeSpec() throws IOException {
        Matcher listen = LISTEN.matcher(Files.readString(layout.config(node)));
        if (!listen.find()) {
            throw RegistryException.precondition(
                    layout.config(node) + " already exists, and was not created by quorum join",
                    "Specify another directory with --data.");
        }
        String host = listen.group(1) == null ? listen.group(2) : listen.group(1);
        return new NodeSpec(node, host, Integer.parseInt(listen.group(3)));
    }

    /** Returns the saved join attempt for this join token ({@code ticket}) and node, or else creates and saves one. */
    public JoinAttempt loadOrCreateAttempt(JoinTicket ticket) throws IOException {
        String header = ticket.id() + " " + node + "\n";
        createStagingDirectory();
        Path file = attemptFile(staging);
        if (Files.exists(file)) {
            String savedText = Files.readString(file);
            if (savedText.startsWith(header)) {
                return JoinAttempt.ofText(savedText.substring(header.length()));
            }
        }
        JoinAttempt newAttempt = JoinAttempt.fresh();
        SecretFiles.write(file, header + newAttempt.toText());
        return newAttempt;
    }

    /** Creates the staging directory. Its name is predictable, so this checks that no other user has created it. */
    private void createStagingDirectory() throws IOException {
        Path directory = staging.directory();
        SecretFiles.createDirectories(directory);
        if (Files.isSymbolicLink(directory) || !FileOwners.isOwnedByCurrentUser(directory)) {
            throw RegistryException.precondition(
                    directory + (Files.isSymbolicLink(directory) ? " is a symbolic link" : " belongs to another user")
                            + ", so the member's key cannot be stored there",
                    "Move it aside, or specify another directory with --data.");
        }
    }

    /** Discards the saved attempt, after the registry has rejected it permanently. */
    public void discardAttempt() throws IOException {
        Files.deleteIfExists(attemptFile(staging));
        try {
            Files.deleteIfExists(staging.directory());
        } catch (DirectoryNotEmptyException e) {
            // The next attempt overwrites what is left of an earlier one.
            return;
        }
    }

    /** Writes the member's certificates, key and configuration from the join response, and moves them into place. */
    public void write(JoinedIdentity identity, NodeSpec spec) throws IOException {
        JoinResponse response = identity.answer();
        MemberAdmission admission = response.getAdmission();
        Path tls = staging.node(node).resolve("tls");
        QuorumFiles.write(staging.tls("ca.pem"), response.getServerTrust());
        QuorumFiles.write(staging.tls("raft-ca.pem"), admission.getMemberTrust());
        QuorumFiles.write(tls.resolve("client-ca.pem"), admission.getClientTrust());
        QuorumFiles.write(tls.resolve("member.key"), Pem.encode(identity.keys().getPrivate()));
        QuorumFiles.write(tls.resolve("member.pem"), response.getCertificateChain());
        SecretFiles.createDirectories(Layout.directoryOf(staging.consoleLog(node)));
        List<Mapping> members = new ArrayList<>();
        admission.getMembersList().forEach(member -> members.add(NodeYaml.member(member)));
        members.add(NodeYaml.member(spec));
        QuorumFiles.write(
                staging.config(node),
                new NodeYaml(response.getQuorumId(), admission.getQuorumName(), spec, members)
                        .renderForJoiningNode(admission.getIssuedOnly()));
        if (directoryExists) {
            // The listed paths are moved last, because the node's directory marks the files as complete.
            QuorumFiles.moveInto(
                    staging.directory(), layout.directory(), List.of(layout.node(node), attemptFile(layout)));
            Files.delete(staging.directory());
        } else {
            Files.move(staging.directory(), layout.directory(), StandardCopyOption.ATOMIC_MOVE);
        }
        finishIfComplete();
    }
}
