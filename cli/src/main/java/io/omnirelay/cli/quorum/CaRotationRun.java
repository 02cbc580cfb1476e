package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.Authority;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.AuthorityServiceGrpc;
import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.ListAuthoritiesResponse;
import io.meshkit.v1.ListCertificatesRequest;
import io.meshkit.v1.ListCertificatesResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RotateAuthorityRequest;
import io.meshkit.v1.RotateAuthorityRequest.Step;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.AdminCertificate;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.OffSiteReminder;
import io.omnirelay.cli.quorum.files.OperatorKeys;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.internal.backup.KnownAuthorities;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Implements {@code quorum ca rotate} for one of the quorum's four CAs. All members first trust the new CA, then
 * certificates are issued from it, and finally the old CA is retired. If workloads (the user's applications) or clients
 * have yet to catch up, it stops with an error. The new CA and the progress are saved on disk, so running the command
 * again resumes.
 *
 * @param clientsReady the operator confirms that all clients have the new files
 * @param force whether to proceed without waiting for workloads to renew their certificates
 */
record CaRotationRun(
        Session session,
        Layout layout,
        Kind kind,
        Streams streams,
        boolean clientsReady,
        boolean force,
        String reason) {
    private static final int POLLS_MAX = 120;
    private static final long POLL_MS = 500;

    /**
     * The four CAs. CLIENT signs the administrator's and the initial members' client-facing certificates, and RAFT
     * those with which the initial members authenticate each other. With WORKLOAD and MEMBER, the running registry
     * issues certificates to applications and to members.
     */
    enum Kind {
        CLIENT(AuthorityKind.AUTHORITY_KIND_CLIENT, QuorumAuthority.CLIENTS),
        WORKLOAD(AuthorityKind.AUTHORITY_KIND_WORKLOAD, QuorumAuthority.WORKLOADS),
        MEMBER(AuthorityKind.AUTHORITY_KIND_MEMBER, QuorumAuthority.MEMBERS),
        RAFT(AuthorityKind.AUTHORITY_KIND_RAFT, QuorumAuthority.FIRST_MEMBERS);

        final AuthorityKind proto;
        final QuorumAuthority authority;

        Kind(AuthorityKind proto, QuorumAuthority authority) {
            this.proto = proto;
            this.authority = authority;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private Path directory() {
        return layout.tls("rotation-" + kind);
    }

    /**
     * Runs the remaining steps.
     *
     * @throws RegistryException PRECONDITION_FAILED if the rotation has to wait
     */
    void run() throws IOException, InterruptedException {
        ListAuthoritiesResponse response = CaCommand.list(session);
        List<Authority> existingCas = response.getMembersList().stream()
                .flatMap(member -> member.getAuthoritiesList().stream())
                .filter(item -> item.getKind() == kind.proto)
                .toList();
        int newestGeneration =
                existingCas.stream().mapToInt(Authority::getGeneration).reduce(1, Math::max);
        OperatorKeys keys = new OperatorKeys(layout, session.context(), kind.authority, response.getQuorumId());
        // Load the new CA that an earlier run saved, or create it.
        Credential newCa = keys.loadOrCreateNewCa(directory(), newestGeneration + 1);
        sendStep(Step.STEP_TRUST, newCa);
        try {
            proceed(keys, existingCas, newCa);
        } finally {
            streams.err().println(OffSiteReminder.changedAndBackupNeeded(layout));
        }
    }

    /**
     * Runs the steps after the members trust the new CA.
     *
     * @param existingCas the CAs of this kind that the members reported before the first step
     */
    private void proceed(OperatorKeys keys, List<Authority> existingCas, Credential newCa)
            throws IOException, InterruptedException {
        // Add the new CA to the operator's local trust files.
        keys.trust(
                existingCas.stream()
                        .map(item -> KnownAuthorities.parse(item.getCertificate()))
                        .toList(),
                newCa.certificate());
        streams.err()
                .println("all members trust "
                        + newCa.certificate().getSubjectX500Principal().getName());
        // The members themselves issue certificates from this kind of CA, so they need its key.
        if (kind.authority.isOnNodes()) {
            if (existingCas.stream()
                    .noneMatch(item -> item.getIssues() && item.getCertificate().equals(newCa.certificatePem()))) {
                // Workloads receive the new CA when they renew, so all must renew before the members sign with it.
                List<String> pendingNames = unrenewedWorkloads("trusted");
                if (kind == Kind.MEMBER && !clientsReady) {
                    throw rotationPaused(
                            kind,
                            "every client needs the new CA certificate first",
                            "Run omnirelay quorum ca fetch for each context. If there are other regions, run omnirelay"
                                    + " quorum link again for every region, with --trust set to the others' current"
                                    + " tls/ca.pem. Then repeat the command with --clients-ready.");
                }
                requireRenewed(pendingNames, "to receive the new CA");
            }
            sendStep(Step.STEP_ISSUE, newCa);
            streams.err().println("the members sign with the new CA");
        }
        // Store the new CA among the operator's files.
        keys.saveKey(newCa);
        if (kind == Kind.WORKLOAD) {
            requireRenewed(unrenewedWorkloads("issuing"), "to get a certificate from the new CA");
        }
        AdminCertificate admin = new AdminCertificate(layout, session.context());
        if (kind == Kind.CLIENT
                && admin.current()
                        .filter(certificate -> !certificate
                                .getIssuerX500Principal()
                                .equals(newCa.certificate().getSubjectX500Principal()))
                        .isPresent()) {
            var unused = admin.renew();
            streams.err().println("renewed " + session.context().certificate());
        }
        if (kind == Kind.CLIENT && !clientsReady) {
            throw rotationPaused(
                    kind,
                    "client certificates from the old CA will stop working in the next step",
                    "Replace all other copies of the administrator's certificate. If there are other regions, run"
                            + " omnirelay quorum link again for every region, with --trust set to the others' current"
                            + " tls/ca.pem. Then repeat the command with --clients-ready.");
        }
        retire(newCa);
        keys.retireBefore(newCa.certificate());
        QuorumFiles.delete(directory());
    }

    private void retire(Credential newCa) throws IOException, InterruptedException {
        List<String> pendingNames = sendStep(Step.STEP_RETIRE, newCa);
        for (int i = 0; i < POLLS_MAX && !pendingNames.isEmpty(); i++) {
            Thread.sleep(POLL_MS);
            pendingNames = sendStep(Step.STEP_RETIRE, newCa);
        }
        if (!pendingNames.isEmpty()) {
            throw rotationPaused(
                    kind,
                    "these members still present certificates from the old CA: " + String.join(", ", pendingNames),
                    "Check their logs to see why renewal fails, and then repeat the command.");
        }
    }

    /** Sends one rotation step to the quorum, and returns the members for which the step is still waiting. */
    private List<String> sendStep(Step step, Credential newCa) throws IOException {
        RotateAuthorityRequest request = RotateAuthorityRequest.newBuilder()
                .setKind(kind.proto)
                .setStep(step)
                .setCertificate(newCa.certificatePem())
                .setPrivateKey(step == Step.STEP_ISSUE ? newCa.privateKeyPem() : "")
                .setReason(reason)
                .build();
        try {
            return session.call(AuthorityServiceGrpc.getRotateAuthorityMethod(), request)
                    .getWaitingForList();
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.ALREADY_EXISTS) {
                // Another rotation has overtaken this one, so this CA can never be used.
                QuorumFiles.delete(directory());
            }
            throw e;
        }
    }

    /**
     * Returns the SPIFFE ids of the workloads that have not renewed their certificate since the phase began. The first
     * call for a phase saves the current revision as its start, in a file named after the phase.
     */
    private List<String> unrenewedWorkloads(String phase) throws IOException {
        ListCertificatesRequest listRequest = ListCertificatesRequest.getDefaultInstance();
        Path markerFile = directory().resolve(phase);
        if (!Files.exists(markerFile)) {
            ListCertificatesResponse currentCertificates =
                    session.call(BootstrapServiceGrpc.getListCertificatesMethod(), listRequest);
            SecretFiles.write(
                    markerFile, Long.toString(currentCertificates.getReadInfo().getRevision()));
        }
        long revision = Long.parseLong(Files.readString(markerFile).strip());
        long nowSeconds = session.call(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                .getTime()
                .getSeconds();
        List<WorkloadCertificate> certificates =
                session.client().bootstrap().certificates(listRequest).toList();
        Set<String> renewedSerials =
                certificates.stream().map(WorkloadCertificate::getRenewedFrom).collect(Collectors.toSet());
        return certificates.stream()
                .filter(item -> !item.hasMember() && !item.hasRevokedAt() && !renewedSerials.contains(item.getSerial()))
                .filter(item -> item.getExpiresAt().getSeconds() > nowSeconds
                        && item.getMeta().getCreateRevision() <= revision)
                .map(WorkloadCertificate::getSpiffeId)
                .toList();
    }

    private void requireRenewed(List<String> pendingNames, String explanation) {
        if (!force && !pendingNames.isEmpty()) {
            throw rotationPaused(
                    kind,
                    "workloads must renew their certificates " + explanation + " (" + pendingNames.size()
                            + " left, such as " + pendingNames.getFirst() + ")",
                    "Repeat the command once those certificates have been renewed or have expired. To proceed now, add"
                            + " --force; those workloads may then have to join again.");
        }
    }

    private static RegistryException rotationPaused(Kind kind, String reason, String hint) {
        return RegistryException.precondition("the rotation of the " + kind + " CA is paused: " + reason, hint);
    }
}
