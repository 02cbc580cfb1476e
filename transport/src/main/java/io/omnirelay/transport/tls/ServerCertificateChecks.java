package io.omnirelay.transport.tls;

import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.internal.KeyTypes;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates a server's TLS certificates before they are used, at startup and on reload. It checks that each certificate
 * matches its key, is currently valid and has a correct chain, and that a change of the trusted CAs would not lock out
 * all existing clients.
 */
public final class ServerCertificateChecks {
    private static final int LEAF_ONLY = 1;

    private static final byte[] CHALLENGE = new byte[32];

    private ServerCertificateChecks() {}

    /**
     * Returns the problems with the certificates; empty if there are none.
     *
     * @param previous the certificates in use, at least one of whose CAs must remain trusted; null at startup
     * @param requireTrustedChain whether the main certificate must chain to one of the trusted CAs, as for mutual TLS
     *     between the registry's servers
     */
    public static List<String> problems(
            ServerTls tls, @Nullable ServerTls previous, boolean requireTrustedChain, Instant now) {
        List<String> problems = new ArrayList<>();
        checkChain("the certificate", tls.main(), now, problems);
        for (int i = 0; i < tls.named().size(); i++) {
            checkChain("additional certificate " + (i + 1), tls.named().get(i), now, problems);
        }
        // Skip the key type check if an unsupported key is already in use, so that its certificate can be renewed.
        if (problems.isEmpty() && (previous == null || keyTypeProblems(previous).isEmpty())) {
            problems.addAll(keyTypeProblems(tls));
        }
        // Building the key manager checks that the SNI certificates have distinct DNS names.
        if (problems.isEmpty() && !tls.named().isEmpty()) {
            collectProblem(problems, () -> {
                ServerKeys unused = new ServerKeys(tls);
            });
        }
        collectProblem(
                problems,
                () -> checkAuthorities(tls, previous, requireTrustedChain && problems.isEmpty(), now, problems));
        return problems;
    }

    /** Throws IllegalArgumentException if a certificate does not match its key, or does not parse. */
    static void requireMatchingKeys(ServerTls tls) {
        List<TlsMaterial> result = new ArrayList<>(tls.named());
        result.add(tls.main());
        for (TlsMaterial material : result) {
            if (material.certificateChainPem() != null && material.privateKeyPem() != null) {
                X509Certificate leafCertificate = PemMaterial.certificates(material.certificateChainPem())[0];
                if (!matches(PemMaterial.privateKey(material.privateKeyPem()), leafCertificate)) {
                    throw new IllegalArgumentException("the certificate of " + leafCertificate.getSubjectX500Principal()
                            + " does not belong to its private key");
                }
            }
        }
    }

    private static List<String> keyTypeProblems(ServerTls tls) {
        return Stream.concat(Stream.of(tls.main()), tls.named().stream())
                .flatMap(material -> Optional.ofNullable(material.privateKeyPem()).stream())
                .flatMap(pem -> KeyTypes.unsupportedReason(PemMaterial.privateKey(pem)).stream())
                .distinct()
                .toList();
    }

    private static void collectProblem(List<String> problems, Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    private static void checkChain(String label, TlsMaterial material, Instant now, List<String> problems) {
        String chainPem = material.certificateChainPem();
        String keyPem = material.privateKeyPem();
        if (chainPem == null || keyPem == null) {
            problems.add(label + (chainPem == null ? " is missing" : " has no private key"));
            return;
        }
        try {
            X509Certificate[] chain = PemMaterial.certificates(chainPem);
            if (!matches(PemMaterial.privateKey(keyPem), chain[0])) {
                problems.add(label + " does not belong to its private key");
            }
            for (int i = 0; i < chain.length; i++) {
                String name = i == 0 ? label : "intermediate " + i + " of " + label;
                checkValidity(name, chain[i], now, problems);
                if (i > 0 && !isSignedBy(chain[i - 1], chain[i])) {
                    problems.add(name + " did not sign the previous certificate in the chain"
                            + " (the file must list each certificate directly before its issuer)");
                }
            }
        } catch (IllegalArgumentException e) {
            problems.add(label + ": " + e.getMessage());
        }
    }

    private static void checkValidity(String label, X509Certificate certificate, Instant now, List<String> problems) {
        if (now.isAfter(certificate.getNotAfter().toInstant())) {
            problems.add(label + " has expired at " + certificate.getNotAfter().toInstant());
        }
        if (now.isBefore(certificate.getNotBefore().toInstant())) {
            problems.add(label + " is not valid before "
                    + certificate.getNotBefore().toInstant() + " (if that time has passed, check this host's clock)");
        }
    }

    /** Returns true if a test signature made with the key can be verified with the certificate. */
    static boolean matches(PrivateKey key, X509Certificate certificate) {
        String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
        try {
            Signature testSignature = Signature.getInstance(algorithm);
            testSignature.initSign(key);
            testSignature.update(CHALLENGE);
            byte[] signature = testSignature.sign();
            testSignature.initVerify(certificate.getPublicKey());
            testSignature.update(CHALLENGE);
            return testSignature.verify(signature);
        } catch (GeneralSecurityException e) {
            // The key and the certificate use different algorithms.
            return false;
        }
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static void checkAuthorities(
            ServerTls tls,
            @Nullable ServerTls previous,
            boolean requireTrustedChain,
            Instant now,
            List<String> problems) {
        String pem = tls.main().trustedCaPem();
        String previousPem = previous == null ? null : previous.main().trustedCaPem();
        if (pem == null) {
            if (previousPem != null) {
                problems.add(
                        "the new TLS configuration has no trusted CA, so client certificates could not be verified");
            }
            return;
        }
        X509Certificate[] trustedCas = PemMaterial.certificates(pem);
        List<String> validityProblems = new ArrayList<>();
        for (X509Certificate authority : trustedCas) {
            checkValidity("CA " + authority.getSubjectX500Principal().getName(), authority, now, validityProblems);
            if (authority.getBasicConstraints() < 0) {
                problems.add(authority.getSubjectX500Principal().getName()
                        + " is not a CA, but is listed among the trusted CAs");
            }
        }
        // An expired or not yet valid CA is a problem only if no valid one remains.
        if (validityProblems.size() >= trustedCas.length) {
            problems.addAll(validityProblems);
        }
        if (previousPem != null) {
            Set<X509Certificate> previousCas = new HashSet<>(Arrays.asList(PemMaterial.certificates(previousPem)));
            if (Collections.disjoint(previousCas, Arrays.asList(trustedCas))) {
                problems.add("none of the current CAs would remain trusted, so all existing clients would be"
                        + " rejected; append the new CA to the CA file, issue new certificates, then remove"
                        + " the old CA");
            }
        }
        String chainPem = tls.main().certificateChainPem();
        if (requireTrustedChain && chainPem != null) {
            X509Certificate[] chain = PemMaterial.certificates(chainPem);
            X509Certificate topOfChain = chain[chain.length - 1];
            boolean isTrusted =
                    Arrays.stream(trustedCas).anyMatch(ca -> ca.equals(topOfChain) || isSignedBy(topOfChain, ca));
            if (!isTrusted) {
                problems.add("no trusted CA has signed the certificate, so the other members would reject it"
                        + " (add its CA to the CA file, or any missing intermediates to the certificate file)");
            }
        }
    }

    /**
     * Summarizes the server's own certificates and its trusted CAs.
     *
     * @throws IllegalArgumentException if they do not parse
     */
    public static List<CertificateState> describe(ServerTls tls) {
        List<CertificateState> result = new ArrayList<>();
        // "named" certificates are those selected by SNI.
        addSummaries(result, "main", tls.main().certificateChainPem(), LEAF_ONLY);
        tls.named().forEach(named -> addSummaries(result, "named", named.certificateChainPem(), LEAF_ONLY));
        addSummaries(result, "ca", tls.main().trustedCaPem(), Integer.MAX_VALUE);
        return result;
    }

    private static void addSummaries(List<CertificateState> summaries, String use, @Nullable String pem, int max) {
        if (pem != null) {
            Arrays.stream(PemMaterial.certificates(pem))
                    .limit(max)
                    .forEach(certificate -> summaries.add(CertificateState.of(use, certificate)));
        }
    }
}
