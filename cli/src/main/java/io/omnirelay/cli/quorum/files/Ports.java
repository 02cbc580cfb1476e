package io.omnirelay.cli.quorum.files;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether a node's ports are free before it is started on this machine, and whether a started node is listening.
 */
public final class Ports {
    /** The error code of this local failure, which the registry's API has no code for. It maps to exit code 1. */
    public static final String IN_USE = "PORT_IN_USE";

    private static final int PORT_MAX = 65_535;
    private static final int CONNECT_TIMEOUT_MS = 100;

    private Ports() {}

    /**
     * Binds each port for a moment: TCP for all, and UDP where HTTP/3 will listen.
     *
     * @throws RegistryException PORT_IN_USE (a local failure, exit code 1) naming the ports
     */
    public static void checkFree(List<NodeSpec> nodes) {
        List<String> usedPorts = new ArrayList<>();
        for (NodeSpec node : nodes) {
            portsInUse(node).forEach(port -> usedPorts.add(port + " (" + node.node() + ")"));
        }
        if (!usedPorts.isEmpty()) {
            throw new RegistryException(ErrorDetail.newBuilder()
                    .setCode(IN_USE)
                    .setMessage("port " + String.join(", port ", usedPorts) + (usedPorts.size() == 1 ? " is" : " are")
                            + " in use by another program")
                    .setHint("Stop that program, or create a quorum on other ports: omnirelay quorum up --base-port N"
                            + " --data DIR")
                    .setApplied(ErrorDetail.Applied.APPLIED_NO)
                    .build());
        }
    }

    /** Returns those ports of a node that another program uses. */
    public static List<Integer> portsInUse(NodeSpec node) {
        List<Integer> usedPorts = new ArrayList<>();
        for (int port = node.httpsPort(); port < node.httpsPort() + NodeSpec.PORTS_PER_NODE; port++) {
            if (port > PORT_MAX) {
                throw RegistryException.invalid(
                        "a node would need port " + port + ", but the highest port is " + PORT_MAX,
                        "Choose a lower --base-port.");
            }
            if (!isFree(node.host(), port, port == node.httpsPort())) {
                usedPorts.add(port);
            }
        }
        return usedPorts;
    }

    /** Returns true if the host is an address of this machine. */
    public static boolean isLocalHost(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isAnyLocalAddress()
                    || address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns true if the gRPC port, which a node opens last, accepts connections. */
    public static boolean isOpen(NodeSpec node) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.host(), node.grpcPort()), CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isFree(String host, int port, boolean checkUdp) {
        try (ServerSocket tcp = new ServerSocket()) {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getByName(host), port);
            // Like the server, ignore a previous process's connections in TIME_WAIT.
            tcp.setReuseAddress(true);
            tcp.bind(address);
            if (checkUdp) {
                new DatagramSocket(address).close();
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
