package io.meshkit.server.quorum.members;

import io.meshkit.api.RegistryException;
import io.meshkit.raft.Member;
import io.meshkit.raft.MemberAddresses;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.QuorumMemberRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts a Raft member between its representations: the replica's {@link Member}, the configuration file's entry, and
 * the protobuf messages of the API.
 */
public final class QuorumMembers {
    /** Matches {@code host:port}. Group 1 is a name, IPv4 or bracketed IPv6 address; group 2 is the port. */
    private static final Pattern ADDRESS =
            Pattern.compile("(\\[[0-9A-Fa-f:.]{2,45}]|[A-Za-z0-9._-]{1,253}):(\\d{1,5})");

    private static final int PORT_MAX = 65_535;

    private QuorumMembers() {}

    public static Member toMember(ServerConfig.Member member) {
        return new Member(
                new NodeId(member.node()),
                member.host(),
                member.raftPort(),
                Member.Role.VOTER,
                new MemberAddresses(
                        member.address(member.httpsPort()),
                        member.address(member.grpcPort()),
                        member.address(member.nodePort())));
    }

    /**
     * Validates and converts a member from an API request.
     *
     * @throws RegistryException INVALID_REQUEST if it is not a valid member
     */
    static Member toMember(QuorumMember member) {
        if (!member.getNode().matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw MemberErrors.invalidNodeId("node", member.getNode());
        }
        Matcher raft = parseAddress("raftAddress", member.getRaftAddress());
        parseAddress("httpsAddress", member.getHttpsAddress());
        parseAddress("grpcAddress", member.getGrpcAddress());
        parseAddress("nodeAddress", member.getNodeAddress());
        return new Member(
                new NodeId(member.getNode()),
                host(raft),
                Integer.parseInt(raft.group(2)),
                member.getMembership().equals("listener") ? Member.Role.LISTENER : Member.Role.VOTER,
                new MemberAddresses(member.getHttpsAddress(), member.getGrpcAddress(), member.getNodeAddress()));
    }

    /** Converts the record of a member that has no vote. */
    static Member toMember(QuorumMemberRecord record) {
        Matcher raft = parseAddress("raftAddress", record.getRaftAddress());
        return new Member(
                new NodeId(record.getNode()),
                host(raft),
                Integer.parseInt(raft.group(2)),
                Member.Role.LISTENER,
                new MemberAddresses(record.getHttpsAddress(), record.getGrpcAddress(), record.getNodeAddress()));
    }

    private static Matcher parseAddress(String field, String text) {
        Matcher matcher = ADDRESS.matcher(text);
        if (!matcher.matches()
                || Integer.parseInt(matcher.group(2)) < 1
                || Integer.parseInt(matcher.group(2)) > PORT_MAX) {
            throw RegistryException.invalidField(
                    field,
                    field + " '" + text + "' is not a valid host:port",
                    "Specify the member's host and the port of that listener, from 1 to 65535.");
        }
        return matcher;
    }

    public static QuorumMember toProto(Member member) {
        return QuorumMember.newBuilder()
                .setNode(member.id().value())
                .setMembership(member.role() == Member.Role.LISTENER ? "listener" : "follower")
                .setHttpsAddress(member.addresses().https())
                .setGrpcAddress(member.addresses().grpc())
                .setRaftAddress(member.address())
                .setNodeAddress(member.addresses().node())
                .build();
    }

    /** Returns the members' client addresses, or an empty list unless all are known. */
    public static List<NodeAddress> clientAddresses(List<Member> members) {
        List<NodeAddress> addresses = new ArrayList<>();
        for (Member member : members) {
            Matcher https = ADDRESS.matcher(member.addresses().https());
            Matcher grpc = ADDRESS.matcher(member.addresses().grpc());
            if (!https.matches() || !grpc.matches()) {
                return List.of();
            }
            addresses.add(NodeAddress.newBuilder()
                    .setNode(member.id().value())
                    .setHost(host(grpc))
                    .setHttpsPort(Integer.parseInt(https.group(2)))
                    .setGrpcPort(Integer.parseInt(grpc.group(2)))
                    .build());
        }
        return addresses;
    }

    private static String host(Matcher address) {
        String host = address.group(1);
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    static QuorumMemberRecord toRecord(Member member, QuorumMemberRecord.State state) {
        return QuorumMemberRecord.newBuilder()
                .setNode(member.id().value())
                .setState(state)
                .setHttpsAddress(member.addresses().https())
                .setGrpcAddress(member.addresses().grpc())
                .setRaftAddress(member.address())
                .setNodeAddress(member.addresses().node())
                .build();
    }
}
