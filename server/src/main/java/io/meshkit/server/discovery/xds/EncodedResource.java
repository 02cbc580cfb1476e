package io.meshkit.server.discovery.xds;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.meshkit.api.XxHash64;

/**
 * An xDS resource, encoded once and shared by all streams.
 *
 * @param version a hash of the content, which is the same on every node, so that a client that reconnects elsewhere
 *     gets only what has changed
 */
record EncodedResource(String name, String version, Any body) {
    static EncodedResource of(ResourceType type, String name, ByteString content) {
        return new EncodedResource(
                name,
                Long.toHexString(XxHash64.hash(content.toByteArray())),
                Any.newBuilder().setTypeUrl(type.url).setValue(content).build());
    }

    /** Returns a placeholder that only records which version a client has. */
    static EncodedResource withoutBody(String name, String version) {
        return new EncodedResource(name, version, Any.getDefaultInstance());
    }
}
