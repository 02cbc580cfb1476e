package io.omnirelay.transport.http3;

import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** The address validation tokens of QUIC. */
public final class RetryTokensFuzzTest extends FuzzTargets {

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        RetryTokens tokens = new RetryTokens(Duration.ofSeconds(10), () -> 0);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 443);
        ByteBuf token = Unpooled.buffer();
        tokens.writeToken(token, Unpooled.wrappedBuffer(new byte[8]), address);
        return List.of(FuzzTarget.ofBytes(
                        "quic-retry-token", bytes -> tokens.validateToken(Unpooled.wrappedBuffer(bytes), address))
                .seeds(ByteBufUtil.getBytes(token)));
    }
}
