package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.meshkit.client.ClientContext;
import io.meshkit.testing.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;

/** A page in Debian's Chromium, by its own protocol. */
final class Browser implements AutoCloseable {
    private static final long PATIENCE_MS = 20_000;
    private static final Pattern ADDRESS = Pattern.compile("ws://[^/]+:(\\d+)/\\S+");

    private final Process process;
    private final WebSocket socket;
    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, CompletableFuture<Struct>> calls = new ConcurrentHashMap<>();
    private final List<String> complaints = new CopyOnWriteArrayList<>();

    private Browser(Process process, String page) {
        this.process = process;
        this.socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create(page), new Messages())
                .join();
    }

    /** Skips the calling test, and says why, where there is none. */
    static Browser open(Path profile) throws IOException, InterruptedException {
        assumeInstalled("chromium", "chromium");
        ProcessBuilder chromium = new ProcessBuilder(
                        "chromium",
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        // Nodes of tests have a certificate authority of their own.
                        "--ignore-certificate-errors",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--window-size=1280,900",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectErrorStream(true);
        // Chromium looks for client certificates in the home directory.
        chromium.environment().put("HOME", Files.createDirectories(profile).toString());
        Process process = chromium.start();
        Browser browser = new Browser(process, page(port(process)));
        for (String domain : List.of("Page", "Runtime", "Log")) {
            browser.call(domain + ".enable", "{}");
        }
        return browser;
    }

    static void assumeInstalled(String program, String debianPackage) {
        boolean found = List.of(System.getenv().getOrDefault("PATH", "").split(":")).stream()
                .anyMatch(path -> Files.isExecutable(Path.of(path, program)));
        assumeTrue(found, program + " is not installed (Debian: apt-get install " + debianPackage + ")");
    }

    /** Opens a browser that presents the client certificate of the context to the origin, without asking. */
    static Browser withCertificate(Path profile, Path context, String origin) throws IOException, InterruptedException {
        assumeInstalled("pk12util", "libnss3-tools");
        assumeInstalled("openssl", "openssl");
        ClientContext client = ClientContext.load(context);
        String database = "sql:" + Files.createDirectories(profile.resolve(".pki/nssdb"));
        String bundle = profile.resolve("client.p12").toString();
        for (List<String> command : List.of(
                List.of(
                        "openssl",
                        "pkcs12",
                        "-export",
                        "-in",
                        "" + client.certificate(),
                        "-inkey",
                        "" + client.key(),
                        "-passout",
                        "pass:test",
                        "-out",
                        bundle),
                List.of("certutil", "-N", "--empty-password", "-d", database),
                List.of("pk12util", "-i", bundle, "-W", "test", "-d", database))) {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
        }
        Files.writeString(
                Files.createDirectories(profile.resolve("Default")).resolve("Preferences"), """
                {"profile": {"content_settings": {"exceptions":
                  {"auto_select_certificate": {"%s,*": {"setting": {"filters": [{}]}}}}}}}""".formatted(origin));
        return open(profile);
    }

    private static String port(Process process) throws IOException {
        BufferedReader said = process.inputReader(StandardCharsets.UTF_8);
        for (String line = said.readLine(); line != null; line = said.readLine()) {
            Matcher address = ADDRESS.matcher(line);
            if (address.find()) {
                return address.group(1);
            }
        }
        throw new IOException("chromium has ended");
    }

    private static String page(String port) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/list"))
                .build();
        String pages = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body();
        return parse("{\"pages\":" + pages + "}").getFieldsOrThrow("pages").getListValue().getValuesList().stream()
                .map(Value::getStructValue)
                .filter(each -> each.getFieldsOrThrow("type").getStringValue().equals("page"))
                .map(each -> each.getFieldsOrThrow("webSocketDebuggerUrl").getStringValue())
                .findFirst()
                .orElseThrow();
    }

    private static Struct parse(String json) throws IOException {
        Struct.Builder parsed = Struct.newBuilder();
        JsonFormat.parser().merge(json, parsed);
        return parsed.build();
    }

    Struct call(String method, String parameters) {
        int id = ids.incrementAndGet();
        CompletableFuture<Struct> answer = new CompletableFuture<>();
        calls.put(id, answer);
        synchronized (socket) {
            socket.sendText("{\"id\":" + id + ",\"method\":\"" + method + "\",\"params\":" + parameters + "}", true)
                    .join();
        }
        return answer.orTimeout(PATIENCE_MS, TimeUnit.MILLISECONDS).join();
    }

    private static String quote(String text) {
        try {
            return JsonFormat.printer()
                    .print(Value.newBuilder().setStringValue(text).build());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Another page; a change after the # stays on the same. */
    void visit(String address) {
        Struct result = call("Page.navigate", "{\"url\":" + quote(address) + "}");
        if (!result.containsFields("loaderId")) {
            // Within a page, the buttons of the former view stay until the next frame is drawn.
            eval("new Promise(drawn => setTimeout(() => requestAnimationFrame(() => requestAnimationFrame(drawn))))");
        }
    }

    /** What the expression is worth in the page, as text. */
    String eval(String expression) {
        Struct result = call(
                "Runtime.evaluate",
                "{\"returnByValue\":true,\"awaitPromise\":true,\"expression\":"
                        + quote("Promise.resolve(" + expression + ").then(String)") + "}");
        return result.getFieldsOrThrow("result")
                .getStructValue()
                .getFieldsOrDefault("value", Value.getDefaultInstance())
                .getStringValue();
    }

    /** Waits until the condition holds in the page. */
    void await(String condition) throws InterruptedException {
        try {
            Await.every(50)
                    .atMost(Duration.ofMillis(PATIENCE_MS))
                    // An evaluation has no result while the page reloads.
                    .ignoreException(IllegalArgumentException.class)
                    .until(() -> eval("Boolean(" + condition + ")").equals("true"));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("%s%nin: %s%ncomplaints: %s".formatted(condition, text(), complaints), e);
        }
    }

    void awaitText(String part) throws InterruptedException {
        await("document.body.innerText.includes(" + quote(part) + ")");
    }

    /** Presses the button with that label, once it is there. */
    void press(String label) throws InterruptedException {
        String button =
                "[...(document.querySelector('dialog') ?? document).querySelectorAll('button')].findLast(b => b.innerText === "
                        + quote(label) + " && !b.disabled)";
        await(button);
        eval(button + ".click()");
    }

    /** Makes the change that the button stands for. */
    void act(String label, String reason) throws InterruptedException {
        press(label);
        confirm(label, reason);
    }

    /** Completes the dialog of a change. */
    void confirm(String label, String reason) throws InterruptedException {
        await("document.activeElement.name === 'reason'");
        type("reason", reason);
        press(label);
        await("!document.querySelector('dialog')");
    }

    void type(String name, String text) {
        eval("(i => {i.value = " + quote(text) + "; i.dispatchEvent(new Event('input'))})"
                + "(document.querySelector('[name=" + name + "]'))");
    }

    /** Clicks the link with that text in the view, once it is there. */
    void follow(String text) throws InterruptedException {
        String link = "[...document.querySelectorAll('main a')].find(a => a.innerText === " + quote(text) + ")";
        await(link);
        eval(link + ".click()");
    }

    /** Enters text into the element that has the focus. */
    void insert(String text) {
        call("Input.insertText", "{\"text\":" + quote(text) + "}");
    }

    void key(String key) {
        for (String type : List.of("keyDown", "keyUp")) {
            // The browser moves the focus only for a key with a code.
            call(
                    "Input.dispatchKeyEvent",
                    "{\"type\":\"%s\",\"key\":%s,\"windowsVirtualKeyCode\":%d}"
                            .formatted(type, quote(key), key.equals("Tab") ? 9 : 0));
        }
    }

    String text() {
        return eval("document.body.innerText");
    }

    /** Runs a script that the page's security policy would not load. */
    void run(String script) {
        call("Runtime.evaluate", "{\"expression\":" + quote(script) + "}");
    }

    /** Changes the screen, and waits until the page is drawn for it. */
    void show(int width, int height, boolean dark) {
        call(
                "Emulation.setDeviceMetricsOverride",
                "{\"width\":" + width + ",\"height\":" + height + ",\"deviceScaleFactor\":1,\"mobile\":false}");
        call(
                "Emulation.setEmulatedMedia",
                "{\"features\":[{\"name\":\"prefers-color-scheme\",\"value\":\"" + (dark ? "dark" : "light") + "\"}]}");
        eval("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
    }

    void save(Path file, int width, int height, boolean dark) throws IOException {
        show(width, height, dark);
        eval("Promise.allSettled(document.getAnimations().map(each => each.finished))");
        String png = call("Page.captureScreenshot", "{\"format\":\"png\"}")
                .getFieldsOrThrow("data")
                .getStringValue();
        Files.write(file, SmallPng.of(Base64.getDecoder().decode(png)));
    }

    /** Errors of scripts, and what the page's security policy or the registry's access control has refused. */
    List<String> complaints() {
        return complaints;
    }

    @Override
    public void close() throws InterruptedException {
        socket.abort();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
    }

    /** Answers and events of the browser. */
    private final class Messages implements WebSocket.Listener {
        private final StringBuilder message = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            message.append(part);
            if (last) {
                String whole = message.toString();
                message.setLength(0);
                try {
                    take(parse(whole), whole);
                } catch (IOException e) {
                    complaints.add(e.toString());
                }
            }
            from.request(1);
            return CompletableFuture.completedFuture(null);
        }

        private void take(Struct parsed, String whole) {
            if (parsed.containsFields("id")) {
                calls.remove((int) parsed.getFieldsOrThrow("id").getNumberValue())
                        .complete(parsed.getFieldsOrDefault("result", Value.getDefaultInstance())
                                .getStructValue());
            } else if (whole.contains("Page.javascriptDialogOpening")) {
                // An unanswered question about unsaved text would block all later tests.
                complaints.add(whole);
                Thread.startVirtualThread(() -> call("Page.handleJavaScriptDialog", "{\"accept\":true}"));
            } else if (whole.contains("Runtime.exceptionThrown")
                    // A connection that ends is no fault of the page.
                    || whole.contains("Log.entryAdded")
                            && (!whole.contains("\"source\":\"network\"") || whole.contains("status of 403"))
                            // Advice about a canvas of axe-core.
                            && !whole.contains("willReadFrequently")) {
                complaints.add(whole);
            }
        }
    }
}
