package io.omnirelay.agent.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerNameTrustTest {
    /** Self-signed, for shop_web_1 and *.shop.example. */
    private static final String PEM = """
            -----BEGIN CERTIFICATE-----
            MIIBlTCCATygAwIBAgIUQtlZ/6GZxRinhq+WM4ubUvlXY3cwCgYIKoZIzj0EAwIw
            DDEKMAgGA1UEAwwBeDAgFw0yNjEyMzExODMwNTJaGA8yMTI2MTIwNzE4MzA1Mlow
            DDEKMAgGA1UEAwwBeDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABO3rQnQqvrwV
            +i+k2N/dj2tR86a7PogDLpkf8XLrEmPfUrUCSXRXnM+bTCCgGd+LUUGXL9iCcGMc
            hcojU5NyGRyjejB4MB0GA1UdDgQWBBS7suerOAPFufxYNxDss6Gih8zt5TAfBgNV
            HSMEGDAWgBS7suerOAPFufxYNxDss6Gih8zt5TAPBgNVHRMBAf8EBTADAQH/MCUG
            A1UdEQQeMByCCnNob3Bfd2ViXzGCDiouc2hvcC5leGFtcGxlMAoGCCqGSM49BAMC
            A0cAMEQCICfQS8v2kZmgdohWaGd+rz94xHXFV7NOH5A9a2ui459UAiAXC1yvtX19
            lACZr1wKo9DF6SQA3W/AuEdEa4yrfOz7jw==
            -----END CERTIFICATE-----
            """;

    private static void verify(String caFile, String host) throws Exception {
        X509Certificate[] chain = {
            (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(PEM.getBytes(StandardCharsets.US_ASCII)))
        };
        ((X509TrustManager) new CheckTrust(caFile, false, "").trustManager(host)).checkServerTrusted(chain, "UNKNOWN");
    }

    @Test
    void certificate_mustBeTrustedAndHaveTheName(@TempDir Path directory) throws Exception {
        String ca = Files.writeString(directory.resolve("ca.pem"), PEM).toString();

        assertThat(List.of("SHOP_web_1", "shop_web_2", "a_b.shop.example", "a_b.c.shop.example", "a_b.example"))
                .filteredOn(host -> catchThrowable(() -> verify(ca, host)) == null)
                .containsExactly("SHOP_web_1", "a_b.shop.example");
        assertThat(catchThrowable(() -> verify("", "shop_web_1"))).isNotNull();
    }
}
