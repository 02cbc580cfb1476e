package io.meshkit.raft;

import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import java.io.IOException;
import java.util.List;

/** The list of files that a member receives with a checkpoint. */
public final class CheckpointManifestFuzzTest extends FuzzTargets {

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        return List.of(FuzzTarget.ofText("checkpoint-manifest", CheckpointManifest::parse)
                .rejectsWith(IOException.class)
                .seeds("a".repeat(64) + " 12 000007.sst\n"));
    }
}
