package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.io.IOException;
import java.nio.file.Path;

/** A node, a browser, and an administrator who changes things behind the back of the open page. */
final class ConsoleSite {
    final Browser browser;
    final Cli cli;
    final RunningConsole admin;
    private final Path directory;
    private final int port = TestPorts.base(1);

    ConsoleSite(Path directory) throws Exception {
        this.directory = directory;
        browser = Browser.open(directory.resolve("profile"));
        cli = new Cli(directory);
        run("quorum up --nodes 1 --wait 180 --base-port " + port);
        admin = RunningConsole.start(context());
    }

    void stop() throws InterruptedException {
        browser.close();
        admin.process().destroyForcibly();
        cli.run("quorum", "down");
    }

    Path context() {
        return directory.resolve("quorum");
    }

    String run(String line) {
        return cli.ok(line.split(" "));
    }

    /** Loads the page anew, as the administrator. */
    void visit(String place) {
        browser.visit("about:blank");
        browser.visit(admin.address() + "/console#" + place);
    }

    String grant(String principal, String... grants) throws IOException {
        return Viewer.grant(cli, directory, principal, grants);
    }

    Viewer logIn(String token) throws InterruptedException {
        return Viewer.logIn(browser, port, token);
    }

    String read(String path) throws Exception {
        return admin.send("GET", "/meshkit/" + path, "").body();
    }

    /** Returns the first value of the field in the answer. */
    String field(String path, String name) throws Exception {
        return read(path).replaceAll("(?s).*?\"" + name + "\":\"?([^\",}]*).*", "$1");
    }

    /** Stores a text document, and returns its revision. */
    String store(String name, String content) throws Exception {
        admin.put("/meshkit/config/" + name, text(content, ""));
        return field("config/" + name, "modRevision");
    }

    /** Starts a release that waits for a person. */
    void release(String name, String content) throws Exception {
        admin.post("/meshkit/config/" + name + ":release", text(content, ", \"plan\": {\"percentages\": [5]}"));
    }

    static String text(String content, String moreFields) {
        return "{\"text\": {\"format\": \"text\", \"content\": \"%s\"}%s}"
                .formatted(content.replace("\n", "\\n"), moreFields);
    }

    void register(String id, String role, String cluster, String version) throws Exception {
        admin.post(
                "/meshkit/peers", """
                {"peer": {"id": "%s", "role": "%s", "clusterId": "%s", "meshVersion": "%s",
                  "endpoints": [{"transport": "grpc", "address": "127.0.0.1:%d"}]}}""".formatted(id, role, cluster, version, 1 + Math.floorMod(id.hashCode(), 60_000)));
    }

    /** Holds back the page's changes, but not its previews, until the page calls {@code gate.resolve()}. */
    void holdChanges() {
        browser.run("""
                window.realFetch ??= fetch;
                window.gate = Promise.withResolvers();
                window.sent = 0;
                window.fetch = (url, request) => (request.headers['idempotency-key']
                  ? (sent++, gate.promise.then(() => realFetch(url, request))) : realFetch(url, request))""");
    }

    /** Lets the page's next change arrive, and loses its answer. */
    void loseNextAnswer() {
        browser.run("""
                window.realFetch ??= fetch;
                window.fetch = (url, request) => realFetch(url, request).then(response => (request.headers['idempotency-key']
                  ? (window.fetch = realFetch, Promise.reject(new TypeError('Failed to fetch'))) : response))""");
    }

    void assertCannotBeSent() {
        assertThat(browser.eval("document.querySelector('dialog [type=submit]').disabled"))
                .isEqualTo("true");
    }

    /** Waits until no part of the page has the text, visible or not. */
    void awaitGone(String text) throws InterruptedException {
        browser.await("document.querySelector('main') && !document.body.textContent.includes('" + text + "')");
    }
}
