package io.meshkit.server.xds;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.meshkit.api.XxHash64;

/**
 * A resource, encoded once for all streams.
 *
 * @param version a hash of the content: the same on every node, so that a client that moves gets only what it lacks
 */
record EncodedResource(String name, String version, Any body) {
    static EncodedResource of(ResourceType type, String name, ByteString content) {
        return new EncodedResource(
                name,
                Long.toHexString(XxHash64.hash(content.toByteArray())),
                Any.newBuilder().setTypeUrl(type.url).setValue(content).build());
    }

    /** What is needed to know whether a client has the resource. */
    static EncodedResource withoutBody(String name, String version) {
        return new EncodedResource(name, version, Any.getDefaultInstance());
    }
}
