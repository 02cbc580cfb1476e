package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.domain.summaries.RecordSummaries;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.ListBindingsResponse;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.ListTokensResponse;
import io.meshkit.v1.StateSummaries;
import io.omnirelay.transport.WireForm;
import java.util.function.LongSupplier;

/** Marks the bindings and tokens of a list as expired or active. A query cannot do that, because it has no clock. */
final class ExpirySummaries {
    private ExpirySummaries() {}

    /**
     * Returns the response, with summaries if the request asks for them.
     *
     * @param clock the time in Unix ms by which this node authorizes calls
     */
    static Message add(Message request, Message response, LongSupplier clock) {
        if (request instanceof ListBindingsRequest list && list.getWithSummaries()) {
            ListBindingsResponse page = (ListBindingsResponse) WireForm.whole(response);
            long nowMs = clock.getAsLong();
            StateSummaries.Builder summaries = StateSummaries.newBuilder();
            page.getBindingsList().forEach(each -> summaries.putById(each.getId(), RecordSummaries.of(each, nowMs)));
            return page.toBuilder().setSummaries(summaries).build();
        }
        if (request instanceof ListTokensRequest list && list.getWithSummaries()) {
            ListTokensResponse page = (ListTokensResponse) WireForm.whole(response);
            long nowMs = clock.getAsLong();
            StateSummaries.Builder summaries = StateSummaries.newBuilder();
            page.getTokensList().forEach(each -> summaries.putById(each.getId(), RecordSummaries.of(each, nowMs)));
            return page.toBuilder().setSummaries(summaries).build();
        }
        return response;
    }
}
