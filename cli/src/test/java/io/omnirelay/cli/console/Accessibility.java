package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What programs can tell of a page's accessibility: the rules of axe-core, and Chromium's tree. Neither is a screen reader. */
final class Accessibility {
    /** Roles that mean nothing to a listener without a name. */
    private static final Set<String> NAMED = Set.of(
            "button",
            "link",
            "textbox",
            "searchbox",
            "combobox",
            "meter",
            "image",
            "dialog",
            "heading",
            "columnheader");

    private Accessibility() {}

    /** What is wrong with the page as it is, on a dark phone and on a light desktop. */
    static List<String> faults(Browser browser) throws IOException {
        if (browser.eval("typeof axe").equals("undefined")) {
            browser.run(Files.readString(NpmPackages.assumeInstalled("axe-core").resolve("axe.min.js")));
        }
        browser.show(390, 800, true);
        List<String> faults = new ArrayList<>(violations(browser));
        if (browser.eval("document.documentElement.scrollWidth > innerWidth").equals("true")) {
            faults.add("wider than a phone");
        }
        browser.show(1280, 900, false);
        faults.addAll(violations(browser));
        faults.addAll(unnamed(browser));
        return faults;
    }

    private static List<String> violations(Browser browser) {
        List<String> lines = browser.eval("""
                axe.run({preload: false, resultTypes: ['violations']}).then(found => ['checked',
                    ...found.violations.map(each => `${each.id}: ${each.nodes.slice(0, 3).map(node => node.target)}`)].join('\\n'))""").lines().toList();
        assertThat(lines).startsWith("checked");
        return lines.subList(1, lines.size());
    }

    private static List<String> unnamed(Browser browser) {
        List<Struct> nodes = browser
                .call("Accessibility.getFullAXTree", "{}")
                .getFieldsOrThrow("nodes")
                .getListValue()
                .getValuesList()
                .stream()
                .map(Value::getStructValue)
                .filter(node -> NAMED.contains(text(node, "role")))
                .toList();
        assertThat(nodes).isNotEmpty();
        return nodes.stream()
                .filter(node -> text(node, "name").isBlank())
                .map(node -> "no name: " + text(node, "role"))
                .toList();
    }

    private static String text(Struct node, String property) {
        return node.getFieldsOrDefault(property, Value.getDefaultInstance())
                .getStructValue()
                .getFieldsOrDefault("value", Value.getDefaultInstance())
                .getStringValue();
    }
}
