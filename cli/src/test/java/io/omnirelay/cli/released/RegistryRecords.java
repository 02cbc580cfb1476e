package io.omnirelay.cli.released;

import static java.util.Map.entry;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentServiceGrpc;
import io.meshkit.v1.GetExperimentRequest;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.ListActionPoliciesRequest;
import io.meshkit.v1.ListApprovalsRequest;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.ListCertificatesRequest;
import io.meshkit.v1.ListClustersRequest;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.ListJoinTokensRequest;
import io.meshkit.v1.ListLeadershipsRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListQuotasRequest;
import io.meshkit.v1.ListRebalancePlansRequest;
import io.meshkit.v1.ListRebalancePoliciesRequest;
import io.meshkit.v1.ListRolesRequest;
import io.meshkit.v1.ListServicesRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.ListWorkersRequest;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Replication;
import io.meshkit.v1.WorkloadCertificate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The records of a registry by kind, found in two ways that must agree. */
final class RegistryRecords {
    /** Of each kind that the audit history names. */
    private static final Map<String, Function<MeshKitClient, Stream<? extends Message>>> LISTS = Map.ofEntries(
            entry("peer", client -> client.peers().list(ListPeersRequest.getDefaultInstance())),
            entry("cluster", client -> client.clusters().list(ListClustersRequest.getDefaultInstance())),
            entry("shard", client -> client.shards().list(ListShardsRequest.getDefaultInstance())),
            entry("config", client -> client.config().list(ListConfigRequest.getDefaultInstance())),
            entry("leadership", RegistryRecords::leaderships),
            entry("role", client -> client.access().roles(ListRolesRequest.getDefaultInstance())),
            entry("binding", client -> client.access().bindings(ListBindingsRequest.getDefaultInstance())),
            entry("token", RegistryRecords::tokens),
            entry("join_token", client -> client.bootstrap().tokens(ListJoinTokensRequest.getDefaultInstance())),
            entry("certificate", RegistryRecords::certificates),
            entry("issuing_policy", client -> client.bootstrap().policies()),
            entry("member", client -> client.quorum().members().getHistoryList().stream()),
            entry(
                    "action_policy",
                    client -> client.policies().policies(ListActionPoliciesRequest.getDefaultInstance())),
            entry("approval", client -> client.policies().approvals(ListApprovalsRequest.getDefaultInstance())),
            entry("namespace_quota", client -> client.quotas().quotas(ListQuotasRequest.getDefaultInstance())),
            entry("worker", client -> client.workers().list(ListWorkersRequest.getDefaultInstance())),
            entry(
                    "rebalance_policy",
                    client -> client.rebalancing().policies(ListRebalancePoliciesRequest.getDefaultInstance())),
            entry("rebalance_plan", RegistryRecords::plans),
            entry("service", client -> client.services().list(ListServicesRequest.getDefaultInstance())),
            entry("experiment", RegistryRecords::experiment),
            entry("replication", RegistryRecords::replication));

    /** These have no list of their own, and are shown with the certificates or versions that they concern. */
    private static final Set<String> UNLISTED = Set.of("revocation", "config_purge", "access_end");

    private RegistryRecords() {}

    /** As the lists of today show them. */
    static Map<String, Set<Message>> listed(MeshKitClient client) {
        Map<String, Set<Message>> listed = new TreeMap<>();
        LISTS.forEach((kind, list) -> listed.put(kind, list.apply(client).collect(Collectors.toSet())));
        return listed;
    }

    /** As the last change of each has left it. */
    static Map<String, Set<Message>> reported(List<AuditEntry> history) {
        Map<String, Map<String, Message>> byName = new TreeMap<>();
        LISTS.keySet().forEach(kind -> byName.put(kind, new TreeMap<>()));
        for (AuditEntry entry : history) {
            for (RecordChange change : entry.getChangesList()) {
                Map<String, Message> records = byName.computeIfAbsent(change.getKind(), kind -> new TreeMap<>());
                if (change.hasAfter()) {
                    records.put(change.getName(), record(change.getAfter()));
                } else {
                    records.remove(change.getName());
                }
            }
        }
        byName.keySet().removeAll(UNLISTED);
        Map<String, Set<Message>> reported = new TreeMap<>();
        byName.forEach((kind, records) -> reported.put(kind, new HashSet<>(records.values())));
        return reported;
    }

    static Stream<Leadership> leaderships(MeshKitClient client) {
        return client.pages(
                        LeadershipServiceGrpc.getListLeadershipsMethod(), ListLeadershipsRequest.getDefaultInstance())
                .records(Leadership.class);
    }

    /** Without what the list adds to the records. */
    private static Stream<WorkloadCertificate> certificates(MeshKitClient client) {
        return client.bootstrap()
                .certificates(ListCertificatesRequest.getDefaultInstance())
                .map(certificate -> certificate.toBuilder().clearRevokedAt().build());
    }

    /** Without the time of their last use, which is not part of the audit history. */
    private static Stream<AccessToken> tokens(MeshKitClient client) {
        return client.access()
                .tokens(ListTokensRequest.getDefaultInstance())
                .map(token -> token.toBuilder().clearLastUsedAt().build());
    }

    private static Stream<RebalancePlan> plans(MeshKitClient client) {
        return client.rebalancing()
                .plans(ListRebalancePlansRequest.getDefaultInstance())
                .map(plan -> client.rebalancing().plan(plan.getId()));
    }

    private static Stream<Experiment> experiment(MeshKitClient client) {
        try {
            return Stream.of(client.call(
                            ExperimentServiceGrpc.getGetExperimentMethod(), GetExperimentRequest.getDefaultInstance())
                    .getExperiment());
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return Stream.empty();
        }
    }

    private static Stream<Replication> replication(MeshKitClient client) {
        return Stream.of(client.replication().status().getOwn())
                .filter(RegionState::hasReplication)
                .map(RegionState::getReplication);
    }

    private static Message record(RegistryRecord record) {
        return (Message) record.getAllFields().values().iterator().next();
    }
}
