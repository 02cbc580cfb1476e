package io.meshkit.domain.leadership;

import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.DeleteLeadershipRequest;
import io.meshkit.v1.DeleteLeadershipResponse;
import io.meshkit.v1.Leadership;
import java.util.List;

/**
 * The handlers of leader election for applications: Campaign, Resign and DeleteLeadership. Each election is a record,
 * called a scope, with one leader and a queue of candidates. Lease renewal is not handled here, because keep-alives do
 * not go through the Raft log.
 */
public final class LeadershipHandlers {
    private LeadershipHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                new CampaignHandler(),
                new ResignHandler(),
                RecordHandler.changing(
                        LEADERSHIP,
                        DeleteLeadershipRequest.getDefaultInstance(),
                        DeleteLeadershipResponse.getDefaultInstance(),
                        request -> LEADERSHIP.ref(request.getScope()),
                        (request, check) -> check.id("scope", request.getScope()),
                        LeadershipHandlers::delete));
    }

    private static Decision<Leadership> delete(
            CommandContext context, DeleteLeadershipRequest request, Leadership current) {
        return current.getLeaderId().isEmpty()
                ? Decision.remove()
                : Decision.refuse(Errors.precondition(
                        "election " + current.getScope() + " cannot be deleted while " + current.getLeaderId()
                                + " is its leader",
                        "Have any waiting candidates and the leader resign first."));
    }
}
