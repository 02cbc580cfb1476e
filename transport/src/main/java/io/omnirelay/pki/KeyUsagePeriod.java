package io.omnirelay.pki;

import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/**
 * The X.509 extension PrivateKeyUsagePeriod. A member's renewed certificate is valid since the previous one was, so only
 * this extension shows when its own lifetime began.
 */
public final class KeyUsagePeriod {
    private static final String OID = "2.5.29.16";
    private static final int NOT_BEFORE_TAG = 0x80;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private KeyUsagePeriod() {}

    static byte[] encode(Instant start) {
        return Der.encodeElement(
                Der.SEQUENCE,
                Der.encodeElement(NOT_BEFORE_TAG, TIME.format(start).getBytes(StandardCharsets.US_ASCII)));
    }

    /** Returns when the certificate's lifetime began. Without the extension, that is the start of its validity. */
    public static Instant startOf(X509Certificate certificate) {
        return Optional.ofNullable(certificate.getExtensionValue(OID))
                .flatMap(wrapped -> Der.findField(wrapped, Der.SEQUENCE))
                .flatMap(fields -> Der.findField(Der.encodeElement(Der.SEQUENCE, fields), NOT_BEFORE_TAG))
                .map(time -> new String(time, StandardCharsets.US_ASCII))
                // Another issuer may write fractions of a second.
                .filter(time -> time.matches("\\d{14}Z"))
                .map(time -> TIME.parse(time, Instant::from))
                .orElseGet(() -> certificate.getNotBefore().toInstant());
    }
}
