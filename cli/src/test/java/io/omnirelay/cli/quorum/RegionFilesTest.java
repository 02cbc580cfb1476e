package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.pki.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code quorum link} and {@code quorum up --regions} do before any node starts. */
class RegionFilesTest {
    @TempDir
    Path directory;

    private Cli.Result run(String line) {
        return new Cli(directory).run(line.replace("@", directory + "/").split(" "));
    }

    private List<X509Certificate> held(String file) throws Exception {
        return Pem.certificates(Files.readString(directory.resolve(file)));
    }

    @Test
    void link_trustsTheNamedQuorumOnly_andNoAuthorityOfItsNodesForClients() throws Exception {
        Stream.of("eu", "us", "ap").forEach(name -> run("quorum init --host a --data @" + name));
        List<X509Certificate> ofUs = held("us/tls/ca.pem");
        run("quorum link --data @us --trust @ap");

        assertThat(run("quorum link --data @eu --trust @us/tls/ca.pem").out())
                .contains("node-1/tls/link.pem", "node-1/server.yaml");

        assertThat(held("eu/tls/ca.pem")).hasSize(4).containsAll(ofUs);
        assertThat(held("eu/node-1/tls/client-ca.pem")).hasSize(3).endsWith(ofUs.getFirst());
        held("eu/node-1/tls/link.pem")
                .getFirst()
                .verify(held("eu/tls/ca.pem").getFirst().getPublicKey());
        assertThat(run("quorum link --data @eu --trust @us").out()).contains("need no change");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node-1/tls/client-ca.pem", "tls/admin.pem", "client.yaml", "none"})
    void link_withAnotherFile_changesNothing(String file) {
        run("quorum init --host a --data @eu");

        Cli.Result result = run("quorum link --data @eu --trust @eu/" + file);

        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err()).contains(file, "Set --trust to the tls/ca.pem");
        assertThat(directory.resolve("eu/node-1/tls/link.pem")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"eu", "eu,eu", "eu,US", "eu,a/b", "eu,,us", "a,b,c,d,e,f,g,h,i,j", "eu,us --nodes 2"})
    void up_withBadRegions_makesNothing(String regions) {
        Cli.Result result = run("quorum up --base-port 25400 --regions " + regions);

        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(directory).isEmptyDirectory();
    }
}
