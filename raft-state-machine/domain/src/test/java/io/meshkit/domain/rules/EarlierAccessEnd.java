package io.meshkit.domain.rules;

import com.google.protobuf.Message;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.EndAccessRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RevokeAccessRequest;
import io.meshkit.v1.RevokeTokenRequest;
import java.util.ArrayList;
import java.util.List;

/** Ends access with the calls that the command line of 0.7.0 makes, so that the checker can be tried on that release's rules. */
record EarlierAccessEnd(World world, String region, Caller caller) {
    void run(EndAccessRequest request) {
        String principal = request.getPrincipal();
        List<Message> calls = new ArrayList<>();
        for (RegistryRecord record : world.records(region).values()) {
            if (record.getBinding().getPrincipal().equals(principal)
                    && !record.getBinding().getBlocked()) {
                calls.addFirst(RevokeAccessRequest.newBuilder()
                        .setId(record.getBinding().getId())
                        .build());
            } else if (record.getToken().getPrincipal().equals(principal)) {
                calls.add(RevokeTokenRequest.newBuilder()
                        .setId(record.getToken().getId())
                        .build());
            }
        }
        if (principal.contains(":")) {
            calls.add(Make.request("GrantAccess binding {principal: '" + principal + "' blocked: true}"));
        }
        for (Message call : calls) {
            Registry.Answer answer = world.send(region, caller, Requests.withOptions(call, Make.TICKET))
                    .answer();
            if (answer.isRejected()) {
                if (answer.error().getField().equals("options.approvalId")) {
                    world.report(EndedAccess.DELAYED);
                }
                return;
            }
        }
        if (!calls.isEmpty() && region.equals(world.primary())) {
            Step last = world.steps.getLast();
            world.complete(new Step(region, caller, request, last.answer(), last.answer(), last.after(), last.after()));
        }
    }
}
