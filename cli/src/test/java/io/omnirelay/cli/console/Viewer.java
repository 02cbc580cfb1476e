package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.api.Contract;
import io.meshkit.server.api.Rpc;
import io.omnirelay.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Someone who is logged in to a node's own page with a token. That needs no {@code omnirelay console} process. */
record Viewer(Browser browser, String page) implements AutoCloseable {
    static final String LIMITED = "Only the records that you have access to are shown";

    /** An RPC whose name is a single word, such as Watch, cannot be told from ordinary text. */
    private static final List<String> RPC_NAMES = Contract.rpcs().stream()
            .map(Rpc::name)
            .filter(name -> name.matches(".+[A-Z].*"))
            .toList();

    /**
     * Runs {@code mesh access grant} once for each string of options, and returns the principal's token.
     *
     * @param directory in which the principal's context is created
     */
    static String grant(Cli cli, Path directory, String principal, String... grants) throws IOException {
        Path context = null;
        for (int i = 0; i < grants.length; i++) {
            context = directory.resolve(principal + "-" + i);
            List<String> command = new ArrayList<>(List.of("mesh", "access", "grant", principal));
            command.addAll(List.of(grants[i].split(" ")));
            command.addAll(List.of("--add", "--context-out", context.toString()));
            cli.ok(command.toArray(String[]::new));
        }
        return Files.readString(context.resolve("token"));
    }

    static Viewer logIn(Browser browser, int port, String token) throws InterruptedException {
        Viewer viewer = new Viewer(browser, "https://127.0.0.1:" + port + "/console");
        browser.visit(viewer.page + "#overview");
        browser.awaitText("Bearer token");
        browser.type("token", token.strip());
        browser.press("Open");
        browser.await("document.querySelector('nav')");
        return viewer;
    }

    /** Opens an address within the page, and waits until its first requests have been answered. */
    void open(String place) throws InterruptedException {
        browser.visit(page + "#" + place);
        browser.await("document.querySelector('main').ariaBusy === 'false'");
    }

    /** Returns the views in the menu. */
    List<String> views() {
        return each("nav a", "hash.slice(1)");
    }

    /** Returns the labels of the buttons in the view. */
    List<String> buttons() {
        return each("main button", "innerText");
    }

    /**
     * Opens every view in the menu and the other places. None may cause a refused call, show an error, name an RPC, or
     * link to a view that the viewer does not have.
     *
     * @return the places that say that they are limited
     */
    List<String> tour(String... otherPlaces) throws InterruptedException {
        List<String> views = views();
        List<String> places = new ArrayList<>(views);
        places.addAll(List.of(otherPlaces));
        List<String> limited = new ArrayList<>();
        for (String place : places) {
            open(place);
            String text = browser.text();
            assertThat(browser.complaints()).as(place).isEmpty();
            assertThat(each("main [role=alert]", "innerText")).as(place).isEmpty();
            assertThat(text).as(place).doesNotContain(RPC_NAMES).doesNotContain("RPC", "undefined");
            assertThat(each("main a", "hash.slice(1).split('?')[0]")).as(place).isSubsetOf(views);
            if (text.contains(LIMITED)) {
                assertThat(text).as(place).containsOnlyOnce(LIMITED);
                limited.add(place);
            }
        }
        return limited;
    }

    /** Types at the start of the open document. */
    void edit(String text) throws InterruptedException {
        browser.await("document.querySelector('.CodeMirror')?.CodeMirror.getOption('readOnly') === false");
        browser.eval("document.querySelector('.CodeMirror').CodeMirror.focus()");
        browser.insert(text);
    }

    private List<String> each(String selector, String property) {
        return browser.eval("[...document.querySelectorAll('%s')].map(each => each.%s).join('\\n')"
                        .formatted(selector, property))
                .lines()
                .toList();
    }

    @Override
    public void close() throws InterruptedException {
        browser.eval("document.querySelector('dialog')?.close()");
        browser.press("Log out");
        browser.awaitText("Bearer token");
    }
}
