package io.meshkit.domain.access;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import java.util.List;
import java.util.Optional;

/**
 * What a request names, for a refusal that says which grant is missing. Only the request is read, so the refusal reveals
 * nothing about the stored records.
 *
 * @param noun what the name stands for, such as "config"
 * @param option the option of {@code mesh access grant} that covers it; empty if that depends on the stored record
 */
record RequestedRecord(String noun, String name, String option) {
    /** @param path the request's field that has the name, with a dot before a field of a nested message */
    private record Source(String protoFile, String path, String noun, String option) {}

    /** The first that has a name counts. */
    private static final List<Source> SOURCES = List.of(
            new Source("config", "name", "config", "--config"),
            new Source("leaders", "scope", "lock or election", "--lock"),
            new Source("shards", "namespace", "namespace", "--namespace"),
            new Source("shards", "shard.namespace", "namespace", "--namespace"),
            new Source("ownership", "namespace", "namespace", "--namespace"),
            new Source("ownership", "worker.namespace", "namespace", "--namespace"),
            new Source("services", "name", "service", "--calls"),
            new Source("clusters", "id", "cluster", "--cluster"),
            new Source("peers", "peer.id", "peer", ""),
            new Source("peers", "id", "peer", ""));

    static Optional<RequestedRecord> of(Message request) {
        // The requests of all watches are in one file, and each has the fields of the list that it resembles.
        String file = switch (request.getDescriptorForType().getName()) {
            case "WatchConfigRequest" -> "config";
            case "WatchLeadershipsRequest" -> "leaders";
            case "WatchShardsRequest" -> "shards";
            default ->
                request.getDescriptorForType()
                        .getFile()
                        .getName()
                        .replace("meshkit/v1/", "")
                        .replace(".proto", "");
        };
        return SOURCES.stream()
                .filter(source -> source.protoFile().equals(file))
                .map(source -> new RequestedRecord(source.noun(), valueAt(request, source.path()), source.option()))
                .filter(named -> Check.isId(named.name()))
                .findFirst();
    }

    private static String valueAt(Message message, String path) {
        int dot = path.indexOf('.');
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(dot < 0 ? path : path.substring(0, dot));
        return switch (field == null ? "" : message.getField(field)) {
            case Message nested when dot >= 0 -> valueAt(nested, path.substring(dot + 1));
            case String value when dot < 0 -> value;
            default -> "";
        };
    }

    /** Returns true if this is the record with that name, or its namespace. */
    boolean covers(String recordName) {
        return recordName.equals(name) || recordName.startsWith(name + "/");
    }

    ErrorDetail refusal(String principal, RpcRule rule) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                principal + " may not use " + rule.rpcName() + " on " + noun + " " + name,
                "An administrator can add a grant with the scope " + RpcRule.scopeName(rule.scope())
                        + (option.isEmpty()
                                ? " for its role, namespace or cluster"
                                : ", limited by " + option + " " + name)
                        + ". To see the present grants, run: omnirelay mesh whoami");
    }
}
