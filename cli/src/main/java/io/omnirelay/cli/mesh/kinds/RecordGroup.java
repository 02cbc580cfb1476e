package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.cli.output.TextTable;
import java.util.Optional;
import java.util.stream.Stream;

/** The kinds of record that have a group of commands, such as {@code mesh peers}. */
public enum RecordGroup {
    PEERS("peer", "Peer", "peer"),
    SERVICES("service", "Service", "service record"),
    CLUSTERS("cluster", "Cluster", "cluster"),
    SHARDS("shard", "Shard", "shard"),
    PLANS("rebalance_plan", "RebalancePlan", "plan"),
    REBALANCE_POLICIES("rebalance_policy", "RebalancePolicy", "rebalance policy"),
    WORKERS("worker", "Worker", "worker"),
    CONFIG("config", "ConfigDocument", "document"),
    LEADERS("leadership", "Leadership", "scope"),
    ROLES("role", "Role", "role"),
    BINDINGS("binding", "Binding", "binding"),
    TOKENS("token", "AccessToken", "token"),
    ISSUING_POLICIES("issuing_policy", "IssuingPolicy", "policy"),
    POLICIES("action_policy", "ActionPolicy", "policy"),
    APPROVALS("approval", "Approval", "request"),
    QUOTAS("namespace_quota", "NamespaceQuota", "quota");

    private final String kind;
    private final String messageName;
    private final String noun;

    RecordGroup(String kind, String messageName, String noun) {
        this.kind = kind;
        this.messageName = messageName;
        this.noun = noun;
    }

    /** Returns the group that the class of a command {@link Manages}. */
    public static Optional<RecordGroup> of(Class<?> commandClass) {
        return Optional.ofNullable(commandClass.getAnnotation(Manages.class)).map(Manages::value);
    }

    public static Optional<RecordGroup> ofRecord(Message record) {
        String name = record.getDescriptorForType().getName();
        return Stream.of(values())
                .filter(group -> group.messageName.equals(name))
                .findFirst();
    }

    /** Returns the kind as the audit history and watches call it. */
    public String kind() {
        return kind;
    }

    /** Returns the word for one record in help texts. */
    public String noun() {
        return noun;
    }

    /** Creates the descriptor. It is not a field, so that a command loads only the classes of its own kind. */
    public RecordDescriptor<?> descriptor() {
        return switch (this) {
            case PEERS -> new PeerDescriptor();
            case SERVICES -> new ServiceDescriptor();
            case CLUSTERS -> new ClusterDescriptor();
            case SHARDS -> new ShardDescriptor();
            case PLANS -> new PlanDescriptor();
            case REBALANCE_POLICIES -> new RebalancePolicyDescriptor();
            case WORKERS -> new WorkerDescriptor();
            case CONFIG -> new ConfigDescriptor();
            case LEADERS -> new LeadershipDescriptor();
            case ROLES -> new RoleDescriptor();
            case BINDINGS -> new BindingDescriptor();
            case TOKENS -> new TokenDescriptor();
            case ISSUING_POLICIES -> new IssuingPolicyDescriptor();
            case POLICIES -> new ActionPolicyDescriptor();
            case APPROVALS -> new ApprovalDescriptor();
            case QUOTAS -> new QuotaDescriptor();
        };
    }

    public TextTable<Message> table() {
        return descriptor().table();
    }

    /** Returns the record of this kind that an event contains. */
    public Message unwrap(RegistryRecord record) {
        return (Message) record.getField(RegistryRecord.getDescriptor().findFieldByName(kind));
    }

    /** Returns the field of a request or a response that holds a record of this kind. */
    public FieldDescriptor recordField(MessageOrBuilder message) {
        return message.getDescriptorForType().getFields().stream()
                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                        && field.getMessageType().getName().equals(messageName))
                .findFirst()
                .orElseThrow();
    }
}
