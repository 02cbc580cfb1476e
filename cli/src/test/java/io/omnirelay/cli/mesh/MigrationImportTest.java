package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.CommandFixture;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports from Consul and etcd. The inputs have the form that Consul 1.7 and etcdctl 3.4 write. */
class MigrationImportTest extends CommandFixture {
    private static final String CONSUL_KV = """
            [{"key": "config/", "flags": 0, "value": ""},
             {"key": "config/empty", "flags": 0, "value": ""},
             {"key": "config/orders/application.yml", "flags": 0, "value": "IyBvcmRlcnMKc2VydmVyOgogIHBvcnQ6IDgwODAK"},
             {"key": "config/orders/greeting", "flags": 0, "value": "R3LDvMOfZQ=="}]
            """;
    private static final String ETCD = """
            {"header":{"cluster_id":14841639068965178418,"member_id":10276657743932975437,"revision":5,"raft_term":2},"kvs":[
            {"key":"L2NvbmZpZy9lbXB0eQ==","create_revision":4,"mod_revision":4,"version":1},
            {"key":"L2NvbmZpZy9sb2Nr","create_revision":5,"mod_revision":5,"version":1,"value":"eA==","lease":7587899854564235272},
            {"key":"L2NvbmZpZy9vcmRlcnMvYXBwbGljYXRpb24ueW1s","version":1,"value":"IyBvcmRlcnMKc2VydmVyOgogIHBvcnQ6IDgwODAK"},
            {"key":"L2NvbmZpZy9vcmRlcnMvZ3JlZXRpbmc=","create_revision":3,"mod_revision":3,"version":1,"value":"R3LDvMOfZQ=="}],
            "count":4}
            """;

    @ParameterizedTest
    @ValueSource(strings = {"consul-kv", "etcd"})
    void keys_becomeDocuments_orOneTree(String source) throws Exception {
        String export = file("export.json", source.equals("etcd") ? ETCD : CONSUL_KV);
        ok("import", "--from", source, "--prefix", "config/", export);
        ok("import", "--from", source, "--prefix", "/config/", "-f", export);

        assertThat(ok("list", "-o", "name").lines())
                .containsExactly("empty", "orders.application.yml", "orders.greeting");
        assertThat(ok("get", "orders.application.yml")).isEqualTo("# orders\nserver:\n  port: 8080\n");
        assertThat(ok("get", "orders.application.yml", "--key", "server.port")).isEqualTo("8080\n");
        assertThat(ok("get", "empty")).isEmpty();

        ok("import", "--from", source, "--into", "all", export);
        assertThat(ok("get", "all", "--key", "config.orders.greeting")).isEqualTo("Grüße\n");
    }

    private String export(String source, Map<String, String> values) throws Exception {
        boolean isEtcd = source.equals("etcd");
        String entries = values.entrySet().stream()
                .map(entry -> "{\"key\": \"%s\", \"value\": \"%s\"}"
                        .formatted(isEtcd ? base64(entry.getKey()) : entry.getKey(), base64(entry.getValue())))
                .collect(Collectors.joining(",", "[", "]"));
        return file("export.json", isEtcd ? "{\"header\": {}, \"kvs\": " + entries + "}" : entries);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"consul-kv", "etcd"})
    void prefix_isAFolder_unlessItEndsInPunctuation(String source) throws Exception {
        String export =
                export(source, Map.of("config/shop/pool", "1", "config/shop2/pool", "2", "config/shop-test/size", "3"));

        assertThat(config("import", "--from", source, "--prefix", "config/shop", export)
                        .err())
                .contains("outside that folder (2): config/shop-test, config/shop2");
        assertThat(ok("list", "-o", "name")).isEqualTo("pool\n");

        ok("import", "--from", source, "--prefix", "config/shop-", export);
        assertThat(ok("list", "-o", "name").lines()).containsExactly("pool", "test.size");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "config", "config/", "config/shop"})
    void filesOfSpringCloudConsul_getTheNamesThatTheStarterReads(String prefix) throws Exception {
        String export = export(
                "consul-kv",
                Map.of("config/shop/data", "# a=b\nshop:\n  url: a=b\n", "config/shop,prod/data", "shop.url=c: d\n"));
        ok("import", "--from", "consul-kv", "--prefix=" + prefix, export);

        assertThat(ok("list", "-o", "name").lines()).containsExactly("shop", "shop-prod");
        assertThat(ok("get", "shop", "--key", "shop.url")).isEqualTo("a=b\n");
        assertThat(ok("get", "shop-prod", "--key", "shop.url")).isEqualTo("c: d\n");
    }

    @Test
    void otherDataKeys_keepTheirNames_unlessAFormatIsGiven() throws Exception {
        String export = export("consul-kv", Map.of("config/motd/data", "hello", "apps/shop/data", "a:1"));
        ok("import", "--from", "consul-kv", export);
        ok("import", "--from", "consul-kv", "--prefix", "apps", "--format", "properties", export);

        assertThat(ok("list", "-o", "name").lines()).containsExactly("apps.shop.data", "config.motd.data", "shop");
        assertThat(ok("get", "shop", "--key", "a")).isEqualTo("1\n");
    }

    @Test
    void consulInstances_thatAreCriticalOrInMaintenance_areLeftOut() throws Exception {
        String entry = """
                {"Node": {"Node": "%s", "Address": "10.0.0.5"}, "Service": {"ID": "pay", "Service": "pay", "Port": 80},
                 "Checks": [{"CheckID": "%s", "Status": "%s"}, {"CheckID": "other", "Status": "passing"}]}""";
        String health = String.join(
                ",",
                entry.formatted("a", "service:pay", "warning"),
                entry.formatted("b", "serfHealth", "critical"),
                entry.formatted("c", "_service_maintenance:pay", "critical"));

        assertThat(cli.run("mesh", "import", file("health.json", "[" + health + "]"))
                        .err())
                .contains("b.pay is critical", "c.pay is in maintenance");
        assertThat(cli.ok("mesh", "peers", "list", "-o", "name")).isEqualTo("a.pay\n");
    }

    @Test
    void keysThatCannotBeImported_stopTheImport_unlessTheyAreSkipped() throws Exception {
        String export = file("export.json", """
                [{"key": "a/b", "value": "eA=="}, {"key": "a.b", "value": "eA=="}, {"key": "logo", "value": "/w=="}]""");

        assertThat(config("import", "--from", "consul-kv", export).err())
                .contains("would both be named a.b", "logo has a value that is not UTF-8");
        assertThat(config("import", "--from", "consul-kv", file("cut.json", "[\n{\"key\": \"a\""))
                        .err())
                .contains("line 2", "End of input");
        assertThat(config("import", "--from", "etcd", export).err()).contains("etcdctl get --prefix");
        assertThat(config(
                                "import",
                                "--from",
                                "etcd",
                                file("part.json", ETCD.replace("\"count\"", "\"more\":true,\"count\"")))
                        .err())
                .contains("--limit");
        assertThat(ok("list", "-o", "name")).isEmpty();

        ok("import", "--from", "consul-kv", export, "--skip-invalid");
        assertThat(ok("list", "-o", "name")).isEqualTo("a.b\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'service': {'id': 'web-1', 'name': 'web', 'tags': ['v=2'], 'address': '10.0.0.5', 'port': 80, 'meta': {'m': '1.10'}}}",
                "{'services': [{'id': 'web-1', 'name': 'web', 'tags': ['v=2'], 'address': '10.0.0.5', 'port': 80, 'meta': {'m': '1.10'}}]}",
                "{'web-1': {'ID': 'web-1', 'Service': 'web', 'Tags': ['v=2'], 'Meta': {'m': '1.10'}, 'Port': 80, 'Address': '10.0.0.5'}}",
                "[{'ID': 'u', 'Node': 'n1', 'Address': '10.0.0.5', 'ServiceKind': '', 'ServiceID': 'web-1', 'ServiceName': 'web',"
                        + " 'ServiceTags': ['v=2'], 'ServiceAddress': '', 'ServiceMeta': {'m': '1.10'}, 'ServicePort': 80}]",
                "[{'Node': {'Node': 'n1', 'Address': '10.0.0.5'}, 'Service': {'ID': 'web-1', 'Service': 'web', 'Tags': ['v=2'],"
                        + " 'Address': '', 'Meta': {'m': '1.10'}, 'Port': 80}, 'Checks': []}]"
            })
    void consulServices_becomePeers(String json) throws Exception {
        cli.ok("mesh", "import", file("web.json", json.replace('\'', '"')));

        String fields = "{range .peers[*]}{.id} {.role} {.endpoints[0].address} {.meta.labels.v} {.meta.labels.m}{end}";
        assertThat(cli.ok("mesh", "peers", "list", "-o", "jsonpath=" + fields))
                .isEqualTo((json.startsWith("[") ? "n1." : "") + "web-1 web 10.0.0.5:80 2 1.10");
    }

    @Test
    void consulService_whoseNameDnsCannotHave_getsANote() throws Exception {
        String service = "{\"service\": {\"id\": \"db\", \"name\": \"orders.db\"}}";

        assertThat(cli.run("mesh", "import", file("db.json", service)).err()).contains("orders.db", "DNS");
    }

    @Test
    void consulService_withoutAddress_orInHcl_isRefusedWithTheNextStep() throws Exception {
        assertThat(cli.run("mesh", "import", file("db.json", "{\"service\": {\"name\": \"db\", \"port\": 5432}}"))
                        .err())
                .contains("db has no address", "--node-address");
        cli.ok("mesh", "import", directory.resolve("db.json").toString(), "--node-address", "::1");
        assertThat(cli.ok("mesh", "peers", "get", "db", "--json")).contains("[::1]:5432");
        assertThat(cli.run("mesh", "import", file("db.hcl", "service {\n  name = \"db\"\n}\n"))
                        .err())
                .contains("HCL", "/v1/agent/services");
    }
}
