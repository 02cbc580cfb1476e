package io.omnirelay.cli;

import io.omnirelay.cli.mesh.AccessCommand;
import io.omnirelay.cli.mesh.ApplyCommand;
import io.omnirelay.cli.mesh.ApprovalsCommand;
import io.omnirelay.cli.mesh.AuditCommand;
import io.omnirelay.cli.mesh.BindingsCommand;
import io.omnirelay.cli.mesh.BootstrapCommand;
import io.omnirelay.cli.mesh.CapacityCommand;
import io.omnirelay.cli.mesh.ClustersCommand;
import io.omnirelay.cli.mesh.ConfigCommand;
import io.omnirelay.cli.mesh.DebugCommand;
import io.omnirelay.cli.mesh.DiffCommand;
import io.omnirelay.cli.mesh.EventsCommand;
import io.omnirelay.cli.mesh.ExperimentsCommand;
import io.omnirelay.cli.mesh.ExportCommand;
import io.omnirelay.cli.mesh.ImportCommand;
import io.omnirelay.cli.mesh.IssuingPoliciesCommand;
import io.omnirelay.cli.mesh.JoinCommand;
import io.omnirelay.cli.mesh.LeadersCommand;
import io.omnirelay.cli.mesh.LeasesCommand;
import io.omnirelay.cli.mesh.PeersCommand;
import io.omnirelay.cli.mesh.PoliciesCommand;
import io.omnirelay.cli.mesh.ProbesCommand;
import io.omnirelay.cli.mesh.QuotasCommand;
import io.omnirelay.cli.mesh.RebalanceCommand;
import io.omnirelay.cli.mesh.RebalancePolicyCommand;
import io.omnirelay.cli.mesh.RenewCommand;
import io.omnirelay.cli.mesh.ReplicationCommand;
import io.omnirelay.cli.mesh.RestoreCommand;
import io.omnirelay.cli.mesh.RevokeCertificateCommand;
import io.omnirelay.cli.mesh.RolesCommand;
import io.omnirelay.cli.mesh.ServicesCommand;
import io.omnirelay.cli.mesh.ShardsCommand;
import io.omnirelay.cli.mesh.SnapshotCommand;
import io.omnirelay.cli.mesh.SnapshotRestoreCommand;
import io.omnirelay.cli.mesh.TeamCommand;
import io.omnirelay.cli.mesh.TokensCommand;
import io.omnirelay.cli.mesh.TransactCommand;
import io.omnirelay.cli.mesh.TransportCommand;
import io.omnirelay.cli.mesh.VersionsCommand;
import io.omnirelay.cli.mesh.WhoAmICommand;
import io.omnirelay.cli.mesh.WorkersCommand;
import java.util.List;
import java.util.Map;

/** The commands below {@code omnirelay mesh}, in the order of its help. */
final class MeshSubcommands {
    /** The commands directly below it. */
    static final List<Class<?>> COMMANDS = List.of(
            PeersCommand.class,
            ServicesCommand.class,
            ClustersCommand.class,
            ReplicationCommand.class,
            ShardsCommand.class,
            WorkersCommand.class,
            ConfigCommand.class,
            VersionsCommand.class,
            LeadersCommand.class,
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
            SnapshotCommand.class,
            CapacityCommand.class,
            TransportCommand.class,
            DebugCommand.class,
            WhoAmICommand.class);

    /** The commands below those of {@link #COMMANDS} that have separate classes for them. */
    static final Map<Class<?>, List<Class<?>>> BELOW = Map.of(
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
            SnapshotCommand.class,
            List.of(SnapshotRestoreCommand.class),
            ShardsCommand.class,
            List.of(RebalanceCommand.class),
            RebalanceCommand.class,
            List.of(RebalancePolicyCommand.class));

    private MeshSubcommands() {}
}
