package io.omnirelay.cli.doctor;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListRebalancePoliciesRequest;
import io.meshkit.v1.ListServicesRequest;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceFindingKind;
import io.meshkit.v1.ServiceStatus;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks, for {@code omnirelay doctor}, that teams sharing a registry are isolated from each other. A binding (an
 * access grant) can limit a team to registering peers (service instances) of certain roles, but the team can still set
 * any label on them. A service or shard rebalancing policy that selects peers by labels alone is therefore
 * <em>open</em>: another team could receive its traffic or shards. Bindings that cover all locks are reported too.
 */
public final class IsolationChecks {
    private static final String RESTRICT_COMMAND = "omnirelay mesh services restrict ";
    private static final String REVIEW_ROLES_HINT =
            "Restrict it with this command, after removing any role that does not belong";

    private static final Binding UNLIMITED_OPERATOR =
            Binding.newBuilder().setRole("mesh.operate").build();
    private static final List<String> LOCK_RPCS =
            List.of("Campaign", "GetLeadership", "KeepAlive", "ListLeases", "Resign", "WatchLeaderships");

    private final MeshKitClient client;
    private final List<Binding> bindings;
    private final List<Finding> findings = new ArrayList<>();

    /** The roles of the peers that have each set of labels. Read once, and only if something is open. */
    private @Nullable Map<Map<String, String>, Set<String>> rolesByLabels;

    private IsolationChecks(MeshKitClient client) {
        this.client = client;
        this.bindings = listBindings(client);
    }

    /**
     * Runs all checks.
     *
     * @throws RegistryException if the caller may not read bindings, services, policies and peers
     */
    public static List<Finding> check(MeshKitClient client) {
        IsolationChecks checks = new IsolationChecks(client);
        client.services().list(ListServicesRequest.getDefaultInstance()).forEach(checks::checkService);
        client.pages(
                        RebalanceServiceGrpc.getListRebalancePoliciesMethod(),
                        ListRebalancePoliciesRequest.getDefaultInstance())
                .records(RebalancePolicy.class)
                .forEach(checks::checkPolicy);
        client.services().status("").forEach(checks::checkDnsNameConflict);
        checks.bindings.forEach(checks::checkLockBinding);
        checks.checkBindingsWithoutPeerRole();
        return checks.findings.isEmpty()
                ? List.of(DoctorCheck.ISOLATION.ok("quorum", "no service selects its peers by labels alone"))
                : checks.findings;
    }

    /** Names the open services that defeat the limit of bindings that were granted for certain peer roles. */
    public static void noteOpenServices(Session session, List<Binding> granted, Consumer<String> notes) {
        if (granted.stream().noneMatch(ServiceRules::limitsPeerRoles)) {
            return;
        }
        try {
            String names = session.client()
                    .services()
                    .list(ListServicesRequest.getDefaultInstance())
                    .filter(ServiceRules::isOpen)
                    .map(Service::getName)
                    .collect(Collectors.joining(", "));
            if (!names.isEmpty()) {
                notes.accept("a credential that is limited to a role could still receive the traffic of these services,"
                        + " because they select peers by labels alone: " + names
                        + ". Restrict each service to its intended roles: " + RESTRICT_COMMAND + "NAME --role ROLE");
            }
        } catch (RegistryException e) {
            notes.accept("could not check which services a peer of any role can join: " + e.getMessage());
        }
    }

    private static List<Binding> listBindings(MeshKitClient client) {
        return client.pages(AccessServiceGrpc.getListBindingsMethod(), ListBindingsRequest.getDefaultInstance())
                .records(Binding.class)
                .toList();
    }

    private void checkService(Service service) {
        String subject = "service " + service.getName();
        if (ServiceRules.isOpen(service)) {
            reportOpen(
                    subject,
                    "a peer of any role can join this service by setting the labels " + service.getLabelSelector(),
                    REVIEW_ROLES_HINT,
                    RESTRICT_COMMAND + service.getName() + roleOptions("--role", service.getLabelSelector()));
        } else if (ServiceRules.roles(service).contains(ServiceRules.WORKER_ROLE)
                && service.getShardNamespace().isEmpty()
                && !service.getLabelSelector().contains(ServiceRules.NAMESPACE_LABEL)) {
            reportOpen(
                    subject,
                    "the workers of every namespace can join this service",
                    "Restrict the service to the workers of one namespace",
                    RESTRICT_COMMAND + service.getName() + " --selector " + ServiceRules.NAMESPACE_LABEL
                            + "=NAMESPACE");
        }
    }

    private void checkPolicy(RebalancePolicy policy) {
        if (policy.getOwners() == OwnerSource.OWNER_SOURCE_PEERS
                && !policy.getPeerSelector().isBlank()
                && policy.getPeerRolesCount() == 0) {
            reportOpen(
                    "namespace " + policy.getNamespace(),
                    "a peer of any role can be assigned its shards by setting the labels " + policy.getPeerSelector(),
                    REVIEW_ROLES_HINT,
                    "omnirelay mesh shards rebalance policy restrict " + policy.getNamespace()
                            + roleOptions("--peer-role", policy.getPeerSelector()));
        }
    }

    /** Reports a binding that allows only lock RPCs but on every lock, as the guide of release 0.3.0 recommended. */
    private void checkLockBinding(Binding binding) {
        Binding roleAndLimits = binding.toBuilder()
                .clearId()
                .clearMeta()
                .clearSubject()
                .clearVerbs()
                .clearExpiresAt()
                .build();
        List<String> rpcs = binding.getVerbsList();
        if (!roleAndLimits.equals(UNLIMITED_OPERATOR) || !rpcs.contains("Campaign") || !LOCK_RPCS.containsAll(rpcs)) {
            return;
        }
        String subject = binding.hasGroup()
                ? " --group " + ShellWord.quote(binding.getGroup())
                : " --principal " + ShellWord.quote(binding.getPrincipal());
        reportOpen(
                "binding " + binding.getId(),
                "its holder can take the locks and renew the leases of all teams",
                "Limit the binding to the locks that its holder needs",
                "omnirelay mesh access bindings create --id " + binding.getId() + subject + " --rpc "
                        + String.join(",", rpcs)
                        + (binding.hasExpiresAt() ? " --expires-at " + Timestamps.toString(binding.getExpiresAt()) : "")
                        + " --lock NAME");
    }

    /**
     * Adds a warning if any binding is limited to peer roles, and otherwise a suggestion that does not fail the check.
     */
    private void reportOpen(String subject, String observation, String help, String command) {
        findings.add(
                bindings.stream().anyMatch(ServiceRules::limitsPeerRoles)
                        ? DoctorCheck.ISOLATION
                                .warning(subject, observation, help)
                                .withCommand(command)
                        : DoctorCheck.ISOLATION.ok(
                                subject, observation + "; before you limit credentials, run: " + command));
    }

    /** Returns one command-line option for each role among the peers that match the selector. */
    private String roleOptions(String option, String selector) {
        if (rolesByLabels == null) {
            rolesByLabels = client.peers()
                    .list(ListPeersRequest.newBuilder()
                            .setPage(PageRequest.newBuilder().setSize(500))
                            .build())
                    .collect(Collectors.groupingBy(
                            peer -> Map.copyOf(peer.getMeta().getLabelsMap()),
                            Collectors.mapping(Peer::getRole, Collectors.toSet())));
        }
        LabelSelector labels = LabelSelector.parseValidated(selector);
        String options = rolesByLabels.entrySet().stream()
                .filter(entry -> labels.matches(entry.getKey()))
                .flatMap(entry -> entry.getValue().stream())
                .filter(role -> !role.isEmpty())
                .distinct()
                .sorted()
                .map(role -> " " + option + (role.startsWith("-") ? "=" : " ") + ShellWord.quote(role))
                .collect(Collectors.joining());
        return options.isEmpty() ? " " + option + " ROLE" : options;
    }

    private void checkDnsNameConflict(ServiceStatus service) {
        if (service.getFindingsList().stream()
                .anyMatch(finding -> finding.getKind() == ServiceFindingKind.SERVICE_FINDING_KIND_NAME_TAKEN)) {
            findings.add(DoctorCheck.ISOLATION
                    .warning(
                            "service " + service.getName(),
                            "its DNS name resolves to another service, whose name differs only in case",
                            "Define the service under a unique name")
                    .withCommand("omnirelay mesh services put NAME --role " + service.getName()));
        }
    }

    /**
     * Lists the bindings that are limited by cluster or labels but not by peer role. This is not a warning, because
     * such a binding may be intended.
     */
    private void checkBindingsWithoutPeerRole() {
        List<String> ids = bindings.stream()
                .filter(binding -> List.of("mesh.operate", "mesh.admin").contains(binding.getRole()))
                .filter(binding ->
                        binding.getVerbsCount() == 0 || binding.getVerbsList().contains("RegisterPeer"))
                .filter(binding ->
                        binding.getPeerRolesCount() + binding.getNamespacesCount() + binding.getConfigsCount() == 0)
                .filter(binding -> binding.getClustersCount() > 0
                        || !binding.getLabelSelector().isBlank())
                .map(Binding::getId)
                .toList();
        if (!ids.isEmpty()) {
            findings.add(DoctorCheck.ISOLATION.ok(
                    "quorum",
                    "these bindings are limited by cluster or labels but not by role, so their holders can register"
                            + " peers"
                            + " in any service: " + String.join(", ", ids) + ". Replace them using"
                            + " omnirelay mesh access bindings create --id ID --principal NAME --role ROLE --peer-role"
                            + " ROLE,"
                            + " or keep"
                            + " other clusters out of a service with: " + RESTRICT_COMMAND + "NAME --cluster ID"));
        }
    }
}
