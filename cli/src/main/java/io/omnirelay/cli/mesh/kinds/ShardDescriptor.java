package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Message;
import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.ShardWorkState;
import io.meshkit.v1.WatchShardsRequest;
import io.omnirelay.cli.output.Names;
import java.util.Optional;
import java.util.function.Supplier;

/** Shards: the units of an application's work. */
final class ShardDescriptor extends RecordDescriptor<Shard> {

    ShardDescriptor() {
        key("namespace", "NAMESPACE", "The shard's namespace.");
        key("shard_id", "SHARD", "The shard's id within the namespace.");

        verb("list", ShardServiceGrpc::getListShardsMethod, "Lists shards in order of namespace and id.");
        verb("get", ShardServiceGrpc::getGetShardMethod, "Shows one shard.");
        verb(
                        "put",
                        ShardServiceGrpc::getUpsertShardMethod,
                        "Creates or replaces a shard. It refuses to reset settings that are not specified, unless"
                                + " --replace is set.")
                .with(new FieldOption(
                                "--expected-epoch N",
                                "expected_owner_epoch",
                                "Fail unless this is the shard's current owner epoch.")
                        .as(Long.class));

        filter("-n --namespace NAMESPACE", "namespace");
        filter("--owner PEER", "owner_node_id", "Filter by owner: the peer that a shard is assigned to.");
        filter("--holder PEER", "holder_node_id", "Filter by holder: the node that is working on a shard.");
        filter("--status STATUS", "statuses", "Filter by status: active, draining, paused, disabled.")
                .commaSeparated();
        selector("Label selector: key=value, key!=value, key, !key, separated by commas.");
        search("id");

        field("--strategy ID", "strategy_id", "Placement strategy, such as rendezvous, ring or locality.")
                .clearable();
        field("--owner PEER", "owner_node_id").clearable();
        field("--leader PEER", "leader_id").clearable();
        field("--capacity NUMBER", "capacity_hint").as(Double.class);
        field("--status STATUS", "status", "New status: active, draining, paused, disabled.");
        labels("Repeatable.");

        columns.name("NAMESPACE", Shard::getNamespace)
                .name("SHARD", Shard::getShardId)
                .state("STATUS", s -> Names.format(s.getStatus()))
                .important("OWNER", Shard::getOwnerNodeId)
                .important("HOLDER", ShardDescriptor::holder)
                .text("LEADER", Shard::getLeaderId)
                .text("STRATEGY", Shard::getStrategyId)
                .number("EPOCH", Shard::getOwnerEpoch)
                .text("CHECKSUM", Shard::getChecksum)
                .number("REVISION", s -> s.getMeta().getModRevision());
    }

    @Override
    public Optional<Supplier<Message>> watchRequest() {
        return Optional.of(() -> WatchShardsRequest.getDefaultInstance());
    }

    /** Returns the holder, and its state unless it serves the shard. */
    private static String holder(Shard shard) {
        ShardHolder holder = shard.getHolder();
        if (ShardFailures.isQuarantined(shard)) {
            return "(quarantined)";
        }
        if (!shard.hasHolder()) {
            return ShardFailures.isFailedStart(shard.getLastFailure()) ? "(failed)" : "";
        }
        boolean isPlain = holder.getStateValue() == 0 || holder.getState() == ShardWorkState.SHARD_WORK_STATE_SERVING;
        return isPlain ? holder.getNodeId() : holder.getNodeId() + " (" + Names.format(holder.getState()) + ")";
    }
}
