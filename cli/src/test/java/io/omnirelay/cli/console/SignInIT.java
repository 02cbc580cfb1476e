package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** People sign in to a real node, at npm's oidc-provider, with Chromium. The last test stops the provider. */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SignInIT {
    private static final int PROVIDER_PORT = TestPorts.base(1);

    @TempDir
    static Path directory;

    private static SignInSite site;
    private static Browser browser;
    private static Running provider;
    private static Cli admin;

    /** Somebody with a state directory of their own, which is empty at first. */
    private record Person(String subject) {

        Path file(String name) {
            return site.state(subject).resolve("sign-ins/local").resolve(name);
        }

        Cli cli() {
            return site.cli(subject);
        }

        Running start(String... arguments) throws IOException {
            return site.start(site.command(subject, arguments));
        }

        String login() throws Exception {
            Running login = site.startLogin(subject, "--port", Integer.toString(PROVIDER_PORT + 1));
            String address = login.await("http://\\S+\\n").strip();
            URI stray = URI.create("http://127.0.0.1:" + (PROVIDER_PORT + 1) + "/callback?code=x&state=y");
            try (HttpClient http = HttpClient.newHttpClient()) {
                assertThat(http.send(HttpRequest.newBuilder(stray).build(), BodyHandlers.discarding())
                                .statusCode())
                        .isEqualTo(400);
            }
            visitAsStranger(address);
            enterPassword();
            return login.awaitSuccess();
        }

        void enterPassword() throws InterruptedException {
            browser.await("document.querySelector('[name=password]')");
            browser.type("login", subject);
            browser.type("password", "any");
            browser.press("Sign-in");
            browser.press("Continue");
        }

        /** Changes when the command line believes that the token is due for a refresh, and that it expires. */
        void setTimes(long refreshAtMs, long expiresAtMs) throws IOException {
            Path file = file("refresh-token");
            Files.writeString(file, Files.readString(file).replaceFirst("\\d+ \\d+", refreshAtMs + " " + expiresAtMs));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        NpmPackages.assumeInstalled("oidc-provider");
        Path installed = NpmPackages.DIRECTORY;
        browser = Browser.open(directory.resolve("profile"));
        Files.copy(
                Path.of("src/test/npm/provider.js"),
                installed.resolve("provider.js"),
                StandardCopyOption.REPLACE_EXISTING);
        site = new SignInSite(directory);
        provider = site.start(new ProcessBuilder("node", "provider.js", Integer.toString(PROVIDER_PORT), site.console())
                .directory(installed.toFile()));
        provider.await("listening");
        site.startNode(
                "http://127.0.0.1:" + PROVIDER_PORT, Map.of("OMNIRELAY_AUTHENTICATION_JWT_CLOCK_SKEW_MS", "2000"));
        admin = site.cli("admin");
        admin.ok("mesh", "access", "grant", "--group", "jwt.corp:Platform Team", "--as", "operator");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (browser != null) {
            browser.close();
        }
        if (site != null) {
            site.close();
        }
    }

    private static void visitAsStranger(String address) throws InterruptedException {
        browser.call("Network.clearBrowserCookies", "{}");
        browser.visit(site.console());
        browser.await("document.querySelector('main')");
        browser.eval("[sessionStorage.clear(), localStorage.clear()]");
        browser.visit("about:blank");
        browser.visit(address);
    }

    @Test
    void browserFlow_givesAContext_whoseCommandsShareOneRefresh_untilLogout() throws Exception {
        Person alice = new Person("auth0|alice");

        assertThat(alice.login()).contains("signed in to local as alice@example.com (jwt.corp:auth0|alice)");

        alice.cli().ok("mesh", "peers", "create", "of-alice");
        assertThat(admin.ok("mesh", "audit", "list", "--output", "wide"))
                .contains("alice@example.com (jwt.corp:auth0|alice)");
        for (String name : List.of("id-token", "refresh-token")) {
            assertThat(Files.getPosixFilePermissions(alice.file(name)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }

        // While the token is valid, a command leaves the refresh to the process that holds the lock.
        int refreshes = provider.matches("granted refresh_token").size();
        alice.setTimes(0, Long.MAX_VALUE);
        try (FileChannel lock = FileChannel.open(alice.file("sign-in.lock"), StandardOpenOption.WRITE)) {
            var unused = lock.lock();
            alice.start("mesh", "whoami").awaitSuccess();
        }
        assertThat(provider.matches("granted refresh_token")).hasSize(refreshes);

        alice.setTimes(0, 0);
        Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> alice.cli().ok("mesh", "whoami"), Thread::startVirtualThread))
                .limit(3)
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(provider.matches("granted refresh_token")).hasSize(refreshes + 1);

        String stolen = Files.readString(alice.file("refresh-token"));
        assertThat(alice.cli().run("logout")).isEqualTo(new Cli.Result(0, "signed out of local\n", ""));
        assertThat(alice.file("id-token")).doesNotExist();
        assertThat(alice.cli().run("mesh", "whoami").err()).contains("not signed in", "omnirelay login");
        Running next = site.startLogin(alice.subject, "--no-browser", "--name", "next");
        assertThat(next.await("http://\\S+\\n")).contains("max_age=0");
        next.process().destroy();
        Files.writeString(alice.file("refresh-token"), stolen);
        alice.setTimes(0, 0);
        assertThat(alice.cli().run("mesh", "whoami").err()).contains("invalid_grant", "omnirelay login");
    }

    @Test
    void deviceFlow_isUsedWithoutAScreen_andAWatchOutlivesItsToken() throws Exception {
        Person bob = new Person("brief-bob");
        Running login = site.startLogin(bob.subject());
        visitAsStranger(login.await("http://\\S+\\n").strip());
        browser.awaitText(login.await("[A-Z]{4}-[A-Z]{4}"));
        browser.press("Continue");
        bob.enterPassword();
        login.awaitSuccess();

        Running watch = bob.start("mesh", "peers", "watch");
        watch.await("JWT has expired");
        admin.ok("mesh", "peers", "create", "after-the-expiry");

        watch.await("after-the-expiry");
        watch.process().destroy();
        assertThat(admin.ok("mesh", "audit", "list", "--outcome", "denied", "--json"))
                .doesNotContain("lost access");

        // The browser still has Bob's session when the next person confirms a code in it.
        bob.cli().ok("logout");
        Running next = site.startLogin(bob.subject());
        browser.visit(next.await("http://\\S+\\n").strip());
        browser.press("Continue");
        browser.await("document.querySelector('[name=password]')");
        next.process().destroy();
    }

    @Test
    void console_signsIn_outlivesItsToken_andSignsOut() throws Exception {
        visitAsStranger(site.console() + "#mesh");
        browser.press("Sign in with your company account");
        new Person("brief-carol").enterPassword();
        browser.awaitText("brief-carol@example.com");
        assertThat(browser.eval("location.href")).isEqualTo(site.console() + "#mesh");

        String firstToken = browser.eval("sessionStorage['meshkit.token']");
        String whoAmI = "fetch('meshkit/access/whoami', {headers: {authorization: 'Bearer " + firstToken + "'}})";
        Await.every(200)
                .until(() -> browser.eval(whoAmI + ".then(response => response.status)")
                        .equals("401"));
        admin.ok("mesh", "peers", "create", "seen-by-carol");
        browser.awaitText("seen-by-carol");

        int revocations = provider.matches("revoked").size();
        browser.press("Log out");
        browser.press("Yes, sign me out");
        browser.awaitText("Sign-out Success");
        browser.visit(site.console());
        browser.awaitText("Sign in with your company account");
        assertThat(browser.eval("Object.keys(sessionStorage).join()")).isEqualTo("meshkit.tab");
        assertThat(provider.matches("revoked")).hasSizeGreaterThan(revocations);
    }

    @Test
    void logout_reachesOtherTabs_andTheNextPersonNeedsAPassword_evenIfTheProvidersSessionHasStayed() throws Exception {
        visitAsStranger(site.console());
        browser.press("Sign in with your company account");
        new Person("erin").enterPassword();
        browser.awaitText("erin@example.com");

        browser.call(
                "Runtime.evaluate", "{\"userGesture\":true,\"expression\":\"window.other = open(location.href), 0\"}");
        browser.await("other.document.body?.innerText.includes('erin@example.com')");
        browser.eval(
                "[...other.document.querySelectorAll('button')].find(button => button.innerText === 'Log out').click()");
        // A tab in the background draws nothing.
        browser.call("Page.bringToFront", "{}");
        browser.awaitText("Sign in with your company account");

        browser.press("Sign in with your company account");
        browser.await("document.querySelector('[name=password]')");
    }

    @Test
    void accountThatHasLoggedOut_mustBeConfirmed_ifTheProviderAsksForNoPassword_andDoesNotSaySo() throws Exception {
        Person gus = new Person("gus");
        gus.login();
        browser.visit("http://127.0.0.1:" + PROVIDER_PORT + "/jwks");
        browser.eval("document.cookie = 'lax=1'");
        gus.cli().ok("logout");

        Running next = site.startLogin(gus.subject(), "--no-browser");
        browser.visit(next.await("http://\\S+\\n").strip());
        browser.press("Continue");
        assertThat(next.process().waitFor()).isNotZero();
        next.await("gus@example.com, who has logged out here");
        assertThat(gus.file("id-token")).doesNotExist();

        Running same = site.startLogin(gus.subject(), "--no-browser", "--same-account");
        browser.visit(same.await("http://\\S+\\n").strip());
        browser.press("Continue");
        same.awaitSuccess();

        browser.visit(site.console());
        browser.press("Sign in with your company account");
        browser.press("Continue");
        browser.press("Log out");
        browser.press("No, stay signed in");
        // The response replaces the cookie of the session, which would be lost if the browser left before it.
        browser.await("!location.pathname.endsWith('/session/end')");
        browser.visit(site.console());
        browser.press("Sign in with your company account");
        browser.press("Continue");
        browser.awaitText("gus@example.com, who has logged out here");
        assertThat(browser.eval("'meshkit.token' in sessionStorage")).isEqualTo("false");
        browser.press("I am gus@example.com");
        browser.awaitText("Log out");
    }

    @Test
    void unsavedText_outlastsATokenThatExpiresWhileTheProviderIsDown() throws Exception {
        admin.ok("mesh", "config", "patch", "notes", "--patch", "{\"a\": 1}");
        visitAsStranger(site.console() + "#config?name=notes");
        browser.press("Sign in with your company account");
        new Person("brief-hana").enterPassword();
        new Viewer(browser, "").edit("unsaved-text");

        browser.run("""
                window.realFetch = fetch;
                window.fetch = (url, request) => (url.href.endsWith('/refresh') ? Promise.resolve(new Response('{}', {status: 503})) : realFetch(url, request))""");
        browser.awaitText("Your unsaved text is kept");
        browser.press("Sign in with your company account");
        browser.press("Continue");
        browser.awaitText("unsaved-text");
        browser.press("Discard my changes");
    }

    @Test
    void personWithoutABinding_seesWhoTheyAre_andIsShownByNameOnceTheyHaveOne() throws Exception {
        visitAsStranger(site.console());
        browser.press("Sign in with your company account");
        new Person("guest-7").enterPassword();
        browser.awaitText("omnirelay mesh access grant jwt.corp:guest-7 --as reader");
        assertThat(browser.text()).contains("guest-7@example.com", "jwt.corp:Guests");

        admin.ok("mesh", "access", "grant", "jwt.corp:guest-7", "--as", "operator", "--config", "menu");
        browser.await("!document.body.innerText.includes('No access yet')");
        browser.eval(
                "fetch('meshkit/config/menu', {method: 'PUT', body: JSON.stringify({document: {}}), headers:"
                        + " {'content-type': 'application/json', authorization: 'Bearer ' + sessionStorage['meshkit.token']}})");
        assertThat(admin.ok("mesh", "config", "history", "menu")).contains("guest-7@example.com (jwt.corp:guest-7)");
        assertThat(admin.ok("mesh", "access", "tokens", "list")).doesNotContain("guest-7");
        browser.visit(site.console() + "#config");
        browser.awaitText("by guest-7@example.com (jwt.corp:guest-7)");
    }

    @Test
    void login_isRefused_ifAVariableWouldKeepCommandsWithAnotherCredential() throws Exception {
        ProcessBuilder login = site.command("frank", "login", "--device", "--name", "me");
        login.environment()
                .put("OMNIRELAY_CONTEXT", site.state("admin").resolve("quorum").toString());
        Running running = site.start(login);

        assertThat(running.process().waitFor()).isEqualTo(6);
        assertThat(running.output()).contains("later commands would not act as you");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void providerIsDown_sessionLastsUntilItExpires_andCertificatesWork() throws Exception {
        Person dave = new Person("dave");
        dave.login();
        provider.process().destroyForcibly().waitFor();

        dave.setTimes(0, Long.MAX_VALUE);
        dave.cli().ok("mesh", "peers", "list");

        dave.setTimes(0, 0);
        assertThat(dave.cli().run("mesh", "peers", "list").err())
                .contains("PROVIDER_UNAVAILABLE", "your token has expired", "is not available");
        assertThat(dave.cli().run("login").err()).contains("is not available");
        assertThat(dave.cli().run("logout").err()).contains("deleted but not revoked");
        admin.ok("mesh", "peers", "list");
        visitAsStranger(site.console());
        browser.press("Sign in with your company account");
        browser.awaitText("is not available");
    }
}
