package io.meshkit.server.runtime.config;

import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The files that a node reads its settings from. */
public final class SettingsFuzzTest extends FuzzTargets {

    private static void environmentFile(String text) {
        List<String> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        Environment.read(
                EnvironmentFile.parse(".env", text, Map.of("HOME", "/home"), problems, warnings), problems, warnings);
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        return List.of(
                FuzzTarget.ofFile("server-yaml", file -> ConfigLoader.load(file, Map.of(), List.of()))
                        .rejectsWith(ConfigException.class)
                        .seeds("""
 cluster: {id: bb231113-3ee8-4863-bba0-2416ddac7224, name: "local"}
 node: {id: node-1, data-dir: data, initial-state: new}
 listen: {host: 127.0.0.1, https-port: 8440, grpc-port: 8441, raft-port: 8442, node-port: 8443}
 members:
   - {node: node-1, host: 127.0.0.1, https-port: 8440, grpc-port: 8441, raft-port: 8442, node-port: 8443}
 tls:
   client: {certificate: server.pem, key: server.key, ca: ca.pem}
   raft: {certificate: raft.pem, key: raft.key, ca: raft-ca.pem}
 access: {file: access.yaml}
 """),
                FuzzTarget.ofText("env-file", SettingsFuzzTest::environmentFile).seeds("""
 # A comment.
 export A=one # Another.
 B="two\\n${A:-default} $HOME"
 C='three
 lines'
 OMNIRELAY_LOG_LEVEL=${B}
 """));
    }
}
