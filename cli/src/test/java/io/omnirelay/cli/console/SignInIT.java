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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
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
    private static final int NODE_PORT = TestPorts.base(1);
    private static final int PROVIDER_PORT = TestPorts.base(1);
    private static final String CONSOLE = "https://node.localhost:" + NODE_PORT + "/console";
    private static final Path HOME = Path.of(System.getProperty("omnirelay.home"));
    private static final List<Process> PROCESSES = new ArrayList<>();

    @TempDir
    static Path directory;

    private static Browser browser;
    private static Running provider;
    private static Cli admin;

    private record Running(Process process, Path log) {
        static Running start(ProcessBuilder builder) throws IOException {
            Path log = directory.resolve(PROCESSES.size() + ".log");
            PROCESSES.add(builder.redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start());
            return new Running(PROCESSES.getLast(), log);
        }

        String output() throws IOException {
            return Files.readString(log);
        }

        List<String> matches(String regex) throws IOException {
            return Pattern.compile(regex)
                    .matcher(output())
                    .results()
                    .map(MatchResult::group)
                    .toList();
        }

        String await(String regex) throws IOException {
            Await.until(regex, () -> !matches(regex).isEmpty() || !process.isAlive());
            assertThat(output()).containsPattern(regex);
            return matches(regex).getFirst();
        }

        String awaitSuccess() throws Exception {
            int exitCode = process.waitFor();
            assertThat(exitCode).as(output()).isZero();
            return output();
        }
    }

    /** Somebody with a state directory of their own, which is empty at first. */
    private record Person(String subject) {
        Path state() {
            return directory.resolve(subject.replace('|', '-'));
        }

        Path file(String name) {
            return state().resolve("sign-ins/local").resolve(name);
        }

        Cli cli() {
            return new Cli(state());
        }

        Running start(String... arguments) throws IOException {
            return Running.start(command(arguments));
        }

        ProcessBuilder command(String... arguments) {
            ProcessBuilder command = new ProcessBuilder(
                    Stream.concat(Stream.of(HOME.resolve("bin/omnirelay").toString()), Stream.of(arguments))
                            .toList());
            command.environment().keySet().removeAll(List.of("DISPLAY", "WAYLAND_DISPLAY", "OMNIRELAY_CONTEXT"));
            command.environment().put("OMNIRELAY_STATE_DIR", state().toString());
            return command;
        }

        Running startLogin(String... options) throws IOException {
            String ca = directory.resolve("admin/quorum/tls/ca.pem").toString();
            return start(Stream.concat(
                            Stream.of("login", "--server", "127.0.0.1:" + NODE_PORT, "--ca", ca), Stream.of(options))
                    .toArray(String[]::new));
        }

        String login() throws Exception {
            Running login = startLogin("--port", Integer.toString(PROVIDER_PORT + 1));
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
        provider = Running.start(new ProcessBuilder("node", "provider.js", Integer.toString(PROVIDER_PORT), CONSOLE)
                .directory(installed.toFile()));
        provider.await("listening");
        Person operator = new Person("admin");
        admin = operator.cli();
        ProcessBuilder up = operator.command(
                "quorum", "up", "--nodes", "1", "--base-port", Integer.toString(NODE_PORT), "--wait", "180");
        up.environment()
                .putAll(Map.of(
                        "OMNIRELAY_SERVER_JAVA_OPTS", Cli.NODE_OPTIONS,
                        "OMNIRELAY_AUTHENTICATION_ISSUERS_0_NAME", "corp",
                        "OMNIRELAY_AUTHENTICATION_ISSUERS_0_ISSUER", "http://127.0.0.1:" + PROVIDER_PORT,
                        "OMNIRELAY_AUTHENTICATION_ISSUERS_0_CLIENT_ID", "meshkit",
                        "OMNIRELAY_AUTHENTICATION_JWT_CLOCK_SKEW_MS", "2000"));
        Running.start(up).awaitSuccess();
        admin.ok("mesh", "access", "bindings", "create", "--group", "jwt.corp:Platform Team", "--role", "mesh.operate");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        for (Process process : PROCESSES) {
            process.destroyForcibly().waitFor();
        }
        if (browser != null) {
            browser.close();
        }
        if (admin != null) {
            admin.run("quorum", "down");
        }
    }

    private static void visitAsStranger(String address) {
        browser.call("Network.clearBrowserCookies", "{}");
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
        Files.writeString(alice.file("refresh-token"), stolen);
        alice.setTimes(0, 0);
        assertThat(alice.cli().run("mesh", "whoami").err()).contains("invalid_grant", "omnirelay login");
    }

    @Test
    void deviceFlow_isUsedWithoutAScreen_andAWatchOutlivesItsToken() throws Exception {
        Person bob = new Person("brief-bob");
        Running login = bob.startLogin();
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
    }

    @Test
    void console_signsIn_outlivesItsToken_andSignsOut() throws Exception {
        visitAsStranger(CONSOLE + "#mesh");
        browser.press("Sign in with your company account");
        new Person("brief-carol").enterPassword();
        browser.awaitText("brief-carol@example.com");
        assertThat(browser.eval("location.href")).isEqualTo(CONSOLE + "#mesh");

        String firstToken = browser.eval("sessionStorage['meshkit.token']");
        String whoAmI = "fetch('meshkit/access/whoami', {headers: {authorization: 'Bearer " + firstToken + "'}})";
        Await.every(200)
                .until(() -> browser.eval(whoAmI + ".then(response => response.status)")
                        .equals("401"));
        admin.ok("mesh", "peers", "create", "seen-by-carol");
        browser.awaitText("seen-by-carol");

        int revocations = provider.matches("revoked").size();
        browser.press("Log out");
        browser.awaitText("Sign in with your company account");
        assertThat(browser.eval("Object.keys(sessionStorage).join()")).isEqualTo("meshkit.tab");
        assertThat(provider.matches("revoked")).hasSize(revocations + 1);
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
                .contains("your token has expired", "is not available", "try again later");
        assertThat(dave.cli().run("login").err()).contains("is not available");
        assertThat(dave.cli().run("logout").err()).contains("deleted but not revoked");
        admin.ok("mesh", "peers", "list");
        browser.visit(CONSOLE);
        browser.press("Sign in with your company account");
        browser.awaitText("is not available");
    }
}
