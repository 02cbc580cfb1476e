package io.omnirelay.transport.openapi;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.omnirelay.transport.transcoding.FieldPath;
import io.omnirelay.transport.transcoding.HttpBinding;
import io.omnirelay.transport.transcoding.PathTemplate;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * One REST endpoint (HTTP method and path) of an RPC, from its {@code google.api.http} annotation. It derives the
 * operation id, path and path parameter names for the OpenAPI document.
 *
 * @param index 0 for the RPC's main binding, then 1, 2, … for its additional ones
 */
record RpcEndpoint(MethodDescriptor rpc, int index, HttpBinding http) {
    /** Returns an RPC's bindings; none if it has no annotation or is client-streaming, which REST cannot serve. */
    static List<RpcEndpoint> of(MethodDescriptor rpc) {
        List<HttpBinding> bindings = rpc.isClientStreaming() ? List.of() : HttpBinding.of(rpc);
        return IntStream.range(0, bindings.size())
                .mapToObj(index -> new RpcEndpoint(rpc, index, bindings.get(index)))
                .toList();
    }

    /** Returns an id such as {@code PeerService_CordonPeer}, with {@code _2} and so on for additional bindings. */
    String operationId() {
        String id = rpc.getService().getName() + "_" + rpc.getName();
        return index == 0 ? id : id + "_" + (index + 1);
    }

    /** Returns the HTTP method in lower case. */
    String method() {
        return http.method().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the path without variable names, because OpenAPI treats {@code /peers/{peer.id}} and {@code /peers/{id}}
     * as the same path.
     */
    String pathWithoutNames() {
        return path(Collections.nCopies(http.variables().size(), ""));
    }

    /**
     * Returns the path with the given names for its variables.
     *
     * @throws IllegalArgumentException for a variable that spans several segments, which OpenAPI cannot express
     */
    String path(List<String> names) {
        StringBuilder path = new StringBuilder();
        Iterator<String> name = names.iterator();
        for (PathTemplate.Segment segment : http.path().segments()) {
            // A "rest" variable matches all remaining segments of the path.
            if (segment.rest()) {
                throw new IllegalArgumentException("the path template cannot be expressed in OpenAPI: "
                        + http.path().text());
            }
            path.append('/').append(segment.variable() ? "{" + name.next() + "}" : segment.name());
        }
        String customMethod = http.path().verb();
        return customMethod.isEmpty() ? path.toString() : path + ":" + customMethod;
    }

    /**
     * Returns names for the path's variables: {@code shardId} for {@code shard.shard_id}, or full paths if they clash.
     */
    List<String> variableNames() {
        List<String> shortNames = http.variables().stream()
                .map(field -> field.last().getJsonName())
                .toList();
        return shortNames.stream().distinct().count() == shortNames.size()
                ? shortNames
                : http.variables().stream().map(FieldPath::jsonName).toList();
    }
}
