package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The text formats of config documents, context files and join tokens. */
public final class TextFuzzTest extends FuzzTargets {

    public record Settings(Map<String, Integer> limits, Duration timeout, List<String> hosts) {}

    private static FuzzTarget config(String name, ConfigFormat format) {
        return FuzzTarget.ofText(name, text -> values(format, text).bind(Settings.class))
                .rejectsWith(RegistryException.class);
    }

    private static ConfigValues values(ConfigFormat format, String content) {
        ConfigText text =
                ConfigText.newBuilder().setFormat(format).setContent(content).build();
        ConfigValues.checkSyntax("document", text);
        return ConfigValues.of(
                ConfigDocument.newBuilder().setName("document").setText(text).build());
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        ConfigValues values = values(ConfigFormat.CONFIG_FORMAT_YAML, "{limits: {rate: 1}, hosts: [a], a.b: [[c]]}");
        return List.of(
                config("config-yaml", ConfigFormat.CONFIG_FORMAT_YAML)
                        .seeds(
                                "base: &b {rate: 1}\nlimits: {<<: *b}\ntimeout: 500ms\nhosts: [a, 'b']\n---\ntext: |\n  line\n"),
                config("config-json", ConfigFormat.CONFIG_FORMAT_JSON)
                        .seeds("{\"limits\": {\"rate\": 1}, \"timeout\": \"PT2S\", \"hosts\": [\"a\"]}"),
                config("config-properties", ConfigFormat.CONFIG_FORMAT_PROPERTIES)
                        .seeds("# comment\nlimits.rate=1\nhosts[0]: a\\\n  b\\u00e9\ntimeout 2m\n"),
                FuzzTarget.ofText("config-key", values::get).seeds("limits.rate", "hosts[0]"),
                FuzzTarget.ofFile("client-context", ClientContext::load)
                        .rejectsWith(RegistryException.class)
                        .seeds("""
 apiVersion: meshkit.io/v1
 kind: ClientContext
 name: local
 clusterId: "id"
 endpoints: [{node: node-1, host: 127.0.0.1, httpsPort: 8443, grpcPort: 8444}]
 ca: tls/ca.pem
 tokenFile: admin.token
 transport: grpc
 """),
                FuzzTarget.ofText("join-ticket", JoinTicket::parse)
                        .rejectsWith(RegistryException.class)
                        .seeds("mkj_" + "0".repeat(16) + "_" + "A".repeat(43) + "_" + "f".repeat(64)));
    }
}
