package io.omnirelay.cli;

import io.omnirelay.cli.mesh.access.AccessCommand;
import io.omnirelay.cli.mesh.access.BindingsCommand;
import io.omnirelay.cli.mesh.access.RestoreCommand;
import io.omnirelay.cli.mesh.access.RolesCommand;
import io.omnirelay.cli.mesh.access.TeamCommand;
import io.omnirelay.cli.mesh.access.TokensCommand;
import io.omnirelay.cli.mesh.access.WhoAmICommand;
import io.omnirelay.cli.mesh.audit.AuditCommand;
import io.omnirelay.cli.mesh.audit.EventsCommand;
import io.omnirelay.cli.mesh.backup.BackupCommand;
import io.omnirelay.cli.mesh.backup.BackupRestoreCommand;
import io.omnirelay.cli.mesh.bulk.ApplyCommand;
import io.omnirelay.cli.mesh.bulk.ConfigImportCommand;
import io.omnirelay.cli.mesh.bulk.DiffCommand;
import io.omnirelay.cli.mesh.bulk.ExportCommand;
import io.omnirelay.cli.mesh.bulk.ImportCommand;
import io.omnirelay.cli.mesh.bulk.TransactCommand;
import io.omnirelay.cli.mesh.certificates.BootstrapCommand;
import io.omnirelay.cli.mesh.certificates.IssuingPoliciesCommand;
import io.omnirelay.cli.mesh.certificates.JoinCommand;
import io.omnirelay.cli.mesh.certificates.RenewCommand;
import io.omnirelay.cli.mesh.certificates.RevokeCertificateCommand;
import io.omnirelay.cli.mesh.clusters.ClustersCommand;
import io.omnirelay.cli.mesh.clusters.ReplicationCommand;
import io.omnirelay.cli.mesh.config.ConfigCommand;
import io.omnirelay.cli.mesh.config.ConfigDiffCommand;
import io.omnirelay.cli.mesh.config.ConfigRestoreCommand;
import io.omnirelay.cli.mesh.config.CopyCommand;
import io.omnirelay.cli.mesh.config.EditCommand;
import io.omnirelay.cli.mesh.config.PurgeCommand;
import io.omnirelay.cli.mesh.config.PutCommand;
import io.omnirelay.cli.mesh.config.ReleaseCommand;
import io.omnirelay.cli.mesh.config.RollbackCommand;
import io.omnirelay.cli.mesh.config.SyncCommand;
import io.omnirelay.cli.mesh.diagnostics.CapacityCommand;
import io.omnirelay.cli.mesh.diagnostics.DebugCommand;
import io.omnirelay.cli.mesh.diagnostics.TransportCommand;
import io.omnirelay.cli.mesh.experiments.ExperimentsCommand;
import io.omnirelay.cli.mesh.leases.LeadersCommand;
import io.omnirelay.cli.mesh.leases.LeasesCommand;
import io.omnirelay.cli.mesh.leases.LockCommand;
import io.omnirelay.cli.mesh.peers.AgentCommand;
import io.omnirelay.cli.mesh.peers.PeersCommand;
import io.omnirelay.cli.mesh.peers.RunCommand;
import io.omnirelay.cli.mesh.peers.VersionsCommand;
import io.omnirelay.cli.mesh.policies.ApprovalsCommand;
import io.omnirelay.cli.mesh.policies.PoliciesCommand;
import io.omnirelay.cli.mesh.policies.QuotasCommand;
import io.omnirelay.cli.mesh.services.ProbesCommand;
import io.omnirelay.cli.mesh.services.ServicesCommand;
import io.omnirelay.cli.mesh.shards.RebalanceCommand;
import io.omnirelay.cli.mesh.shards.RebalancePolicyCommand;
import io.omnirelay.cli.mesh.shards.ShardsCommand;
import io.omnirelay.cli.mesh.shards.WorkersCommand;
import java.util.List;
import java.util.Map;

/** Lists the subcommand classes of {@code omnirelay mesh} in help order, for building the command tree lazily. */
final class MeshSubcommands {
    /** The direct subcommands of {@code omnirelay mesh}. */
    static final List<Class<?>> COMMANDS = List.of(
            PeersCommand.class,
            ServicesCommand.class,
            RunCommand.class,
            AgentCommand.class,
            ClustersCommand.class,
            ReplicationCommand.class,
            ShardsCommand.class,
            WorkersCommand.class,
            ConfigCommand.class,
            VersionsCommand.class,
            LeadersCommand.class,
            LockCommand.class,
            LeasesCommand.class,
            AccessCommand.class,
            BootstrapCommand.class,
            PoliciesCommand.class,
            ApprovalsCommand.class,
            QuotasCommand.class,
            AuditCommand.class,
            EventsCommand.class,
            ProbesCommand.class,
            ExperimentsCommand.class,
            TransactCommand.class,
            ImportCommand.class,
            ApplyCommand.class,
            DiffCommand.class,
            ExportCommand.class,
            BackupCommand.class,
            CapacityCommand.class,
            TransportCommand.class,
            DebugCommand.class,
            WhoAmICommand.class);

    /** Maps a command to its subcommand classes. Subcommands that are declared as methods are not listed. */
    static final Map<Class<?>, List<Class<?>>> NESTED_COMMANDS = Map.of(
            AccessCommand.class,
            List.of(
                    TeamCommand.class,
                    RolesCommand.class,
                    BindingsCommand.class,
                    TokensCommand.class,
                    RestoreCommand.class),
            BootstrapCommand.class,
            List.of(
                    JoinCommand.class,
                    RenewCommand.class,
                    RevokeCertificateCommand.class,
                    IssuingPoliciesCommand.class),
            ConfigCommand.class,
            List.of(
                    PutCommand.class,
                    EditCommand.class,
                    ConfigDiffCommand.class,
                    RollbackCommand.class,
                    ConfigRestoreCommand.class,
                    ReleaseCommand.class,
                    CopyCommand.class,
                    PurgeCommand.class,
                    SyncCommand.class,
                    ConfigImportCommand.class),
            BackupCommand.class,
            List.of(BackupRestoreCommand.class),
            ShardsCommand.class,
            List.of(RebalanceCommand.class),
            RebalanceCommand.class,
            List.of(RebalancePolicyCommand.class));

    private MeshSubcommands() {}
}
