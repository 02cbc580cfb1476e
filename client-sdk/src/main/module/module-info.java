/**
 * The client SDK as a Java module. Some of its dependencies are automatic modules, which cannot declare requirements,
 * so it also requires the named modules that those use. Netty's native libraries are omitted because they are
 * platform-specific.
 */
module io.meshkit.client {
    requires transitive com.google.protobuf;
    requires transitive io.grpc;
    requires transitive io.meshkit.api;
    requires io.omnirelay.transport;
    requires tools.jackson.core;
    requires com.google.common;
    requires com.google.gson;
    requires io.netty.codec.http2;
    requires io.netty.codec.http3;
    requires io.netty.handler.proxy;
    requires io.netty.transport.classes.epoll;
    requires org.slf4j;
    requires org.yaml.snakeyaml;
    requires static org.jspecify;

    exports io.meshkit.client;
}
