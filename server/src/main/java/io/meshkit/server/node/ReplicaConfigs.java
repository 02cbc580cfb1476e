package io.meshkit.server.node;

import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftTls;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StoreOpener;
import io.meshkit.server.quorum.members.QuorumMembers;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.config.StorageSettings;
import io.meshkit.storage.RowCachingStore;
import io.meshkit.storage.rocksdb.RocksDbStore;
import java.util.Optional;

/** Translates the server's configuration into that of the Raft replica and of the RocksDB store. */
public final class ReplicaConfigs {
    private ReplicaConfigs() {}

    public static ReplicaConfig replicaConfig(ServerConfig config, boolean mayBeNew, RaftTls.Reloadable reloadableTls) {
        return new ReplicaConfig(
                new NodeId(config.node()),
                config.clusterId(),
                config.members().stream().map(QuorumMembers::toMember).toList(),
                config.dataDirectory(),
                mayBeNew,
                config.initialState() == ServerConfig.InitialState.JOIN,
                config.raft().earlyElection(),
                Optional.of(new RaftTls(
                        config.raftTls().certificate(),
                        config.raftTls().key(),
                        config.raftTls().ca(),
                        Optional.of(reloadableTls))),
                config.raft().timeouts(),
                config.raft().limits(),
                config.raft().snapshots(),
                config.raft().links(),
                Optional.of(config.listen().host()));
    }

    public static StoreOpener storeOpener(ServerConfig config) {
        return (directory, tables) -> new RowCachingStore(
                RocksDbStore.open(directory, tables, config.storage()),
                RegistryStateMachine.REREAD_TABLES,
                config.get(StorageSettings.RECENT_ROWS_BYTES_MAX));
    }
}
