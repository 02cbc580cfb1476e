package io.meshkit.api;

import io.grpc.ServiceDescriptor;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.ApprovalServiceGrpc;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.AuthorityServiceGrpc;
import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.ClusterServiceGrpc;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.ExperimentServiceGrpc;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PolicyServiceGrpc;
import io.meshkit.v1.ProbeServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.QuotaServiceGrpc;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.meshkit.v1.ScrubServiceGrpc;
import io.meshkit.v1.SettingsServiceGrpc;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.meshkit.v1.TransactionServiceGrpc;
import io.meshkit.v1.TransportServiceGrpc;
import io.meshkit.v1.VersionServiceGrpc;
import io.meshkit.v1.WatchServiceGrpc;
import java.util.List;

/** Lists the gRPC services of the public API, {@code meshkit.v1}, that need a credential. A new one must be added here. */
public final class RegistryServices {
    public static final List<ServiceDescriptor> ALL = List.of(
            PeerServiceGrpc.getServiceDescriptor(),
            ClusterServiceGrpc.getServiceDescriptor(),
            ShardServiceGrpc.getServiceDescriptor(),
            ConfigServiceGrpc.getServiceDescriptor(),
            VersionServiceGrpc.getServiceDescriptor(),
            TransactionServiceGrpc.getServiceDescriptor(),
            AuditServiceGrpc.getServiceDescriptor(),
            WatchServiceGrpc.getServiceDescriptor(),
            QuorumServiceGrpc.getServiceDescriptor(),
            TransportServiceGrpc.getServiceDescriptor(),
            SettingsServiceGrpc.getServiceDescriptor(),
            ScrubServiceGrpc.getServiceDescriptor(),
            AuthorityServiceGrpc.getServiceDescriptor(),
            LeadershipServiceGrpc.getServiceDescriptor(),
            LeaseServiceGrpc.getServiceDescriptor(),
            AccessServiceGrpc.getServiceDescriptor(),
            BootstrapServiceGrpc.getServiceDescriptor(),
            PolicyServiceGrpc.getServiceDescriptor(),
            ApprovalServiceGrpc.getServiceDescriptor(),
            QuotaServiceGrpc.getServiceDescriptor(),
            DiscoveryServiceGrpc.getServiceDescriptor(),
            OwnershipServiceGrpc.getServiceDescriptor(),
            RebalanceServiceGrpc.getServiceDescriptor(),
            SnapshotServiceGrpc.getServiceDescriptor(),
            ReplicationServiceGrpc.getServiceDescriptor(),
            ProbeServiceGrpc.getServiceDescriptor(),
            ExperimentServiceGrpc.getServiceDescriptor());

    private RegistryServices() {}
}
