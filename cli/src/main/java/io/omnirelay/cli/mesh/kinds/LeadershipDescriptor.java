package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Message;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.WatchLeadershipsRequest;
import io.omnirelay.cli.output.Names;
import java.util.Optional;
import java.util.function.Supplier;

/** Leaderships: the scopes of leader elections and locks. */
final class LeadershipDescriptor extends RecordDescriptor<Leadership> {

    LeadershipDescriptor() {
        key("scope", "SCOPE", "The leadership scope.");

        verb("list", LeadershipServiceGrpc::getListLeadershipsMethod, "Lists leadership scopes in order of name.");
        confirmed(
                "delete",
                "delete",
                LeadershipServiceGrpc::getDeleteLeadershipMethod,
                "Deletes a scope that has no leader.");

        selector("Selector for the leader's labels: key=value, key!=value, key, !key, separated by commas.");
        filter("--kind KIND", "kind");
        filter("--leader ID", "leader_id", "Only scopes with this leader.");
        search("scope");

        columns.name("SCOPE", Leadership::getScope)
                .text("KIND", Leadership::getKind)
                .important("LEADER", Leadership::getLeaderId)
                .number("TERM", Leadership::getTerm)
                .number("TOKEN", Leadership::getFencingToken)
                .number("LEASE", Leadership::getLeaseId)
                .text("SINCE", l -> l.hasIssuedAt() ? Names.format(l.getIssuedAt()) : "")
                .number("WAITING", Leadership::getCandidatesCount)
                .number("REVISION", l -> l.getMeta().getModRevision());
    }

    @Override
    public Optional<Supplier<Message>> watchRequest() {
        return Optional.of(() -> WatchLeadershipsRequest.getDefaultInstance());
    }
}
