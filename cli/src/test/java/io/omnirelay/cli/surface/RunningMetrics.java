package io.omnirelay.cli.surface;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.observe.MetricFamilies;
import io.meshkit.server.observe.MetricFamily;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.tls.TrustedCas;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** The part of {@link Surface#METRICS} that only a running quorum tells. */
public final class RunningMetrics {
    private static final Pattern FORMER =
            Pattern.compile("(?m)^# HELP (\\S+) (?:Former name of|Apache Ratis metric without).*");

    private RunningMetrics() {}

    /**
     * Asks every node as a dashboard does.
     *
     * @param quorum its directory
     * @param ports  the HTTPS ports of all its nodes: some metrics are the leader's
     */
    public static void assertKept(Path quorum, List<Integer> ports) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLSv1.3");
        TrustManager trust = TrustedCas.of(Pem.certificates(Files.readString(quorum.resolve("tls/ca.pem"))));
        tls.init(null, new TrustManager[] {trust}, null);
        String token = Files.readString(quorum.resolve("admin.token")).strip();
        Set<String> now = new TreeSet<>();
        Set<String> former = new TreeSet<>();
        try (HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
            for (int port : ports) {
                HttpRequest request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/metrics"))
                        .header("authorization", "Bearer " + token)
                        .build();
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
                now.addAll(MetricSurface.running(response.body()));
                former.addAll(formerNames(response.body()));
            }
        }
        assertKept(now);
        assertInTable(now, former);
    }

    /** Every number has its row in the table, and every number of the Raft library that the table names is there. */
    private static void assertInTable(Set<String> now, Set<String> former) {
        Set<String> table = new TreeSet<>();
        Set<String> always = new TreeSet<>();
        for (MetricFamily family : MetricFamilies.ALL) {
            String type = family.name() + " type = " + family.type().label();
            table.add(type);
            family.labels().forEach(label -> table.add(family.name() + " by " + label));
            table.add(family.name() + " by le");
            table.add(family.name() + " by quantile");
            if (!family.ratisMetric().isEmpty()) {
                always.add(type);
            }
        }
        assertThat(now).containsAll(always);
        assertThat(now).filteredOn(line -> !former.contains(name(line))).isSubsetOf(table);
    }

    private static Set<String> formerNames(String answer) {
        return FORMER.matcher(answer).results().map(help -> help.group(1)).collect(Collectors.toSet());
    }

    private static void assertKept(Set<String> now) throws IOException {
        Set<String> inCode = MetricSurface.lines();
        Set<String> seen = now.stream().map(RunningMetrics::name).collect(Collectors.toSet());
        for (Release release : Release.all()) {
            Set<String> kept = new TreeSet<>(now);
            // Some appear only when something has happened, a refused connection for example: the code has them.
            release.lines(MetricSurface.RUNNING).stream()
                    .filter(line -> inCode.contains(name(line)) && !seen.contains(name(line)))
                    .forEach(kept::add);
            assertThat(release.complaint(MetricSurface.RUNNING, Surface.METRICS.advice(), kept))
                    .isEmpty();
        }
    }

    private static String name(String line) {
        return line.substring(0, line.indexOf(' '));
    }
}
