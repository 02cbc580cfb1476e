package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.testing.Await;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** People sign in at a real Keycloak, which requires PKCE and has client roles. The property {@code keycloak.home} names its directory. */
@Tag("nightly")
@Timeout(300)
class KeycloakIT {
    private static final int PORT = TestPorts.base(1);
    private static final String ISSUER = "http://127.0.0.1:" + PORT + "/realms/corp";

    @TempDir
    static Path directory;

    private static SignInSite site;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        String home = System.getProperty("keycloak.home", "");
        assumeTrue(!home.isEmpty(), "Keycloak is not unpacked; run: NIGHTLY_PARTS=keycloak .ci/nightly");
        browser = Browser.open(directory.resolve("profile"));
        site = new SignInSite(directory);
        Files.writeString(
                Files.createDirectories(Path.of(home, "data/import")).resolve("corp-realm.json"),
                Files.readString(Path.of("src/test/resources/keycloak/corp-realm.json"))
                        .replace("CONSOLE", site.console()));
        Running keycloak = site.start(new ProcessBuilder(
                home + "/bin/kc.sh",
                "start-dev",
                "--import-realm",
                "--db=dev-mem",
                "--http-host=127.0.0.1",
                "--http-port=" + PORT));
        Await.every(500)
                .atMost(Duration.ofMinutes(4))
                .until(() -> keycloak.output().contains("Listening on")
                        || !keycloak.process().isAlive());
        keycloak.await("Listening on");
        site.startNode(
                ISSUER,
                Map.of(
                        "OMNIRELAY_AUTHENTICATION_ISSUERS_0_GROUPS_CLAIM", "resource_access.meshkit.roles",
                        "OMNIRELAY_AUTHENTICATION_JWT_CLOCK_SKEW_MS", "1000"));
        site.cli("admin").ok("mesh", "access", "grant", "--group", "jwt.corp:operators", "--as", "operator");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (site != null) {
            browser.close();
            site.close();
        }
    }

    @BeforeEach
    void forgetSessions() {
        browser.call("Network.clearBrowserCookies", "{}");
    }

    private static void enterPassword(String user) throws InterruptedException {
        browser.await("document.querySelector('[name=password]')");
        browser.type("username", user);
        browser.type("password", "password");
        click("#kc-login");
    }

    private static void click(String selector) throws InterruptedException {
        browser.await("document.querySelector('" + selector + "')");
        browser.eval("document.querySelector('" + selector + "').click()");
    }

    @Test
    void browserFlow_givesTheClientRole_outlivesItsToken_andSurvivesASecondLogin() throws Exception {
        Running login = site.startLogin("desk", "--no-browser");
        browser.visit(login.await("http://\\S+\\n").strip());
        enterPassword("operator");
        assertThat(login.awaitSuccess()).contains("as operator@example.com");

        Running again = site.startLogin("desk", "--no-browser");
        browser.visit(again.await("http://\\S+\\n").strip());
        // Keycloak keeps no session for a browser whose first sign-in was for offline access.
        enterPassword("operator");
        again.awaitSuccess();
        Path token = site.state("desk").resolve("sign-ins/local/id-token");
        String first = Files.readString(token);
        Await.every(500)
                .until(() -> site.cli("desk").ok("mesh", "whoami").contains("jwt.corp:operators")
                        && !Files.readString(token).equals(first));
        assertThat(site.cli("desk").run("logout")).isEqualTo(new Cli.Result(0, "signed out of local\n", ""));
    }

    @Test
    void deviceFlow_signsIn_alsoAfterALogout() throws Exception {
        Running login = site.startLogin("server", "--device");
        browser.visit(login.await("http://\\S+\\n").strip());
        enterPassword("operator");
        click("[name=accept]");

        login.awaitSuccess();
        site.cli("server").ok("mesh", "peers", "create", "from-a-device");

        site.cli("server").ok("logout");
        Running next = site.startLogin("server", "--device");
        browser.visit(next.await("http://\\S+\\n").strip());
        enterPassword("operator");
        click("[name=accept]");
        next.awaitSuccess();
    }

    @Test
    void secondPerson_signsInAsThemselves_afterALogout() throws Exception {
        browser.visit(site.console());
        browser.press("Sign in with your company account");
        enterPassword("operator");
        browser.awaitText("operator@example.com");

        browser.press("Log out");
        click("#kc-logout");
        browser.awaitText("You are logged out");
        browser.visit(site.console());
        browser.press("Sign in with your company account");
        enterPassword("visitor");

        browser.awaitText("No access yet");
        assertThat(browser.text()).contains("visitor@example.com").doesNotContain("operator");
    }

    @Test
    void tokenOfAnotherApplication_isRefused() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(ISSUER + "/protocol/openid-connect/token"))
                .header("content-type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "grant_type=password&client_id=wiki&username=operator&password=password"))
                .build();
        Path token = directory.resolve("wiki-token");
        try (HttpClient http = HttpClient.newHttpClient()) {
            Files.writeString(
                    token,
                    JsonTrees.parse(http.send(request, BodyHandlers.ofString()).body())
                            .getAsJsonObject()
                            .get("access_token")
                            .getAsString());
        }
        ClientContext admin = ClientContext.load(site.state("admin").resolve("quorum"));

        try (MeshKitClient client =
                MeshKitClient.open(new ClientContext("wiki", "", admin.endpoints(), admin.ca(), null, null, token))) {
            assertThatThrownBy(client.quorum()::whoAmI).hasMessageContaining("issued to another application");
        }
    }
}
