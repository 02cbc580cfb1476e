package io.omnirelay.transport.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.WatchOptions;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.omnirelay.mesh.control.v1.WatchControlShardsRequest;
import org.junit.jupiter.api.Test;

class HeaderBindingsTest {
    @Test
    void lastEventId_replacesTheTokenFromTheUrl() {
        var watch = WatchOptions.newBuilder().setResumeToken("old");
        var controlWatch = WatchControlShardsRequest.newBuilder().setResumeToken(3);

        assertThat(fill(watch, "Last-Event-ID", "new").getResumeToken()).isEqualTo("new");
        assertThat(fill(controlWatch, "Last-Event-ID", "7").getResumeToken()).isEqualTo(7);
    }

    @Test
    void emptyLastEventId_andOtherHeaders_replaceNothing() {
        var watch = WatchOptions.newBuilder().setResumeToken("old");
        var mutation = MutationOptions.newBuilder().setReason("old");

        assertThat(fill(watch, "Last-Event-ID", "").getResumeToken()).isEqualTo("old");
        assertThat(fill(mutation, "x-meshkit-reason", "new").getReason()).isEqualTo("old");
    }

    private static <B extends Message.Builder> B fill(B request, String header, String value) {
        HeaderBindings.of(request.getDescriptorForType()).fill(request, new DefaultHttpHeaders().add(header, value));
        return request;
    }
}
