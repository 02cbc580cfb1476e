package io.omnirelay.transport.internal;

import java.security.PrivateKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a TLS private key has a type that Netty's BoringSSL accepts on every transport: RSA, or EC on P-256 or
 * P-384.
 */
public final class KeyTypes {
    /** The JDK identifies a curve by its parameters. These are the low 32 bits of each curve's order. */
    private static final Map<Integer, String> CURVES =
            Map.of(0xFC632551, "P-256", 0xCCC52973, "P-384", 0x91386409, "P-521", 0xD0364141, "secp256k1");

    private static final Set<String> SUPPORTED = Set.of("RSA", "EC P-256", "EC P-384");

    private KeyTypes() {}

    /** Returns an error message with a remedy if the key does not work on every transport, and otherwise empty. */
    public static Optional<String> unsupportedReason(PrivateKey key) {
        String type = type(key);
        return SUPPORTED.contains(type)
                ? Optional.empty()
                : Optional.of("the private key is of type " + type + ", but only RSA, EC P-256 and EC P-384 work with"
                        + " all clients and between members. A key cannot be converted to another type, so request a"
                        + " certificate for a new one: openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256"
                        + " -out new.key");
    }

    /** Returns true if at least some clients accept a server with this key. OpenSSL and the JDK also accept P-521. */
    public static boolean isUsableByServer(PrivateKey key) {
        return unsupportedReason(key).isEmpty() || type(key).equals("EC P-521");
    }

    private static String type(PrivateKey key) {
        if (key instanceof ECKey ec) {
            return "EC " + CURVES.getOrDefault(ec.getParams().getOrder().intValue(), "on an uncommon curve");
        }
        return key instanceof EdECKey edwards ? edwards.getParams().getName() : key.getAlgorithm();
    }
}
