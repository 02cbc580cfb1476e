package io.omnirelay.transport.rest;

import io.meshkit.api.RegistryException;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.UpdatePeerRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.omnirelay.transport.transcoding.HttpBinding;
import io.omnirelay.transport.transcoding.PathTemplate;
import java.util.List;

/** The path, the query and the headers of a REST request. */
public final class RestFuzzTest extends FuzzTargets {

    private static void headers(String text) {
        String value = fieldValue(text);
        MediaTypes.requestEncoding(value);

        MediaTypes.responseEncoding(List.of(value));
        MediaTypes.accepts(List.of(value), MediaTypes.EVENT_STREAM);
        Compression.acceptsGzip(List.of(value));
        EntityTags.stripVariants(value);
        HttpHeaders headers = new DefaultHttpHeaders()
                .add("if-none-match", value)
                .add("if-match", value)
                .add("trace-bin", value);
        EntityTags.findMatch(headers, "\"1\"", false);
        CallHeaders.toMetadata(headers);
        HeaderBindings.of(UpdatePeerRequest.getDescriptor()).fill(UpdatePeerRequest.newBuilder(), headers);
    }

    private static void timeout(String text) {
        CallHeaders.parseTimeout(new DefaultHttpHeaders().add(CallHeaders.TIMEOUT, fieldValue(text)));
    }

    /** Netty passes on no other values. */
    private static String fieldValue(String text) {
        return text.replaceAll("[^\\t -~\\x80-\\xff]", "").strip();
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        Router<String> router = new Router<>();
        for (String template : List.of("/peers", "/peers/{id}", "/peers/{id}:cordon", "/config/{name=**}")) {
            router.add("GET", PathTemplate.parse(template), template);
        }
        QueryBinding query = new QueryBinding(HttpBinding.of(ListPeersRequest.getDescriptor()
                        .getFile()
                        .findServiceByName("PeerService")
                        .findMethodByName("ListPeers"))
                .getFirst()
                .queryFields());
        return List.of(
                FuzzTarget.ofText("percent", text -> PercentDecoder.decodeQuery(text))
                        .rejectsWith(IllegalArgumentException.class)
                        .seeds("a+b%20%C3%A9%2f"),
                FuzzTarget.ofText(
                                "path-template", text -> new Router<String>().add("GET", PathTemplate.parse(text), ""))
                        .rejectsWith(IllegalArgumentException.class)
                        .seeds("/v1/peers/{peer.id}:cordon", "/v1/config/{name=**}"),
                FuzzTarget.ofText("path", path -> router.find("GET", "/" + path))
                        .rejectsWith(IllegalArgumentException.class)
                        .seeds("peers/a%2Fb", "peers/a%3Acordon", "config/a/b"),
                FuzzTarget.ofText("query", text -> query.fill(ListPeersRequest.newBuilder(), text))
                        .rejectsWith(RegistryException.class)
                        .seeds("pageSize=2&role=a+b&labelSelector=k%3Dv&orderBy=id"),
                FuzzTarget.ofText("rest-headers", RestFuzzTest::headers)
                        .rejectsWith(RegistryException.class)
                        .seeds("application/json;q=0.5, */*", "gzip;q=1", "W/\"1\", \"2\""),
                FuzzTarget.ofText("rest-timeout", RestFuzzTest::timeout)
                        .rejectsWith(RegistryException.class)
                        .seeds("1.5s", "250ms"));
    }
}
