package io.omnirelay.agent.supervise;

import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.Nullable;

/** A health check that passes if an HTTP/2 server acknowledges a PING frame (RFC 9113, 6.7). */
final class Http2PingCheck implements Probe {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int PING_BYTES = 8;
    private static final int NO_FLAGS = 0;
    private static final int CONNECTION_STREAM = 0;

    private final CheckTarget target;
    private final @Nullable CheckTrust trust;

    Http2PingCheck(ProbeParams params) {
        target = CheckTarget.ofAddress(params);
        trust = CheckTrust.ifEnabled(params);
    }

    @Override
    public Outcome run() throws IOException, GeneralSecurityException, InterruptedException {
        try (Socket plainSocket = target.connect();
                Socket socket = trust == null ? plainSocket : trust.startTls(plainSocket, target.host(), "h2")) {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            out.write(PREFACE.getBytes(StandardCharsets.US_ASCII));
            writeFrame(out, Http2FrameTypes.SETTINGS, new byte[0]);
            writeFrame(out, Http2FrameTypes.PING, new byte[PING_BYTES]);
            out.flush();
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (true) {
                int lengthAndType = in.readInt();
                boolean isAcknowledgement = (in.readByte() & Http2Flags.ACK) != 0;
                // Skip the stream id and the payload.
                in.skipNBytes(Integer.BYTES + (long) (lengthAndType >>> Byte.SIZE));
                if ((byte) lengthAndType == Http2FrameTypes.PING && isAcknowledgement) {
                    return Outcome.of(true, "ping acknowledged");
                }
            }
        } catch (EOFException e) {
            return Outcome.of(false, "the server closed the connection without acknowledging an HTTP/2 ping");
        }
    }

    private static void writeFrame(DataOutputStream out, byte type, byte[] payload) throws IOException {
        out.writeInt((payload.length << Byte.SIZE) | type);
        out.writeByte(NO_FLAGS);
        out.writeInt(CONNECTION_STREAM);
        out.write(payload);
    }
}
