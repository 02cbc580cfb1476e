package io.meshkit.domain.services;

import static io.meshkit.domain.services.ServiceKind.SERVICE;

import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.v1.DeleteServiceRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceMutationResponse;
import io.meshkit.v1.ServiceSubset;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Validates, stores and deletes service records. A service is a name that clients resolve to a set of peers, selected
 * by role and labels. It can split traffic between weighted subsets, such as versions.
 */
public final class ServiceHandlers {
    private static final int PORT_MAX = 65_535;

    private ServiceHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        SERVICE,
                        PutServiceRequest.getDefaultInstance(),
                        ServiceMutationResponse.getDefaultInstance(),
                        request -> SERVICE.ref(request.getService().getName()),
                        (request, check) -> check(request.getService(), check),
                        ServiceHandlers::put),
                RecordHandler.changing(
                        SERVICE,
                        DeleteServiceRequest.getDefaultInstance(),
                        ServiceMutationResponse.getDefaultInstance(),
                        request -> SERVICE.ref(request.getName()),
                        (request, check) -> ServiceNames.checkRecord("name", request.getName(), check),
                        (context, request, current) -> Decision.remove()));
    }

    private static Decision<Service> put(CommandContext context, PutServiceRequest request, @Nullable Service current) {
        // Reject a record with which one team could take over another team's traffic.
        ErrorDetail refusal = ServiceIsolation.check(context, request, current);
        return refusal == null ? Decision.put(request.getService()) : Decision.refuse(refusal);
    }

    private static void check(Service service, Check check) {
        ServiceNames.checkRecord("service.name", service.getName(), check);
        LabelSelector.parse("service.labelSelector", service.getLabelSelector(), check);
        TreeSet<String> names = new TreeSet<>();
        check.meta("service.meta", service.getMeta())
                .text("service.role", service.getRole())
                .ids("service.clusters", service.getClustersList())
                .texts("service.roles", service.getRolesList())
                .that(
                        service.getRolesCount() == 0
                                || (service.getRole().isEmpty()
                                        && !service.getLabelSelector().isBlank()),
                        () -> Errors.invalid(
                                "service.roles",
                                service.getRole().isEmpty()
                                        ? "a service with a list of roles requires a label selector"
                                        : "a service cannot have both a list of roles and a single role",
                                "Specify either roles with a label selector, or a single role."))
                .that(
                        !service.getAnyRole() || ServiceRules.roles(service).isEmpty(),
                        () -> Errors.invalid(
                                "service.anyRole",
                                service.getLabelSelector().isBlank()
                                        ? "a service that accepts peers of any role requires a label selector"
                                        : "a service that accepts peers of any role cannot specify a role",
                                "Omit anyRole, or specify only a label selector."))
                .text("service.description", service.getDescription())
                .optionalId("service.shardNamespace", service.getShardNamespace())
                .knownOrUnset("service.locality", service.getLocality())
                .that(
                        service.getTransport().isEmpty() || ServiceSelector.TRANSPORTS.contains(service.getTransport()),
                        () -> Errors.invalid(
                                "service.transport",
                                "a service cannot have the transport " + Check.quote(service.getTransport()),
                                "Use grpc, http2, http, https or tcp, or omit the transport."))
                .that(
                        service.getPort() >= 0 && service.getPort() <= PORT_MAX,
                        () -> Errors.outOfRangeOrUnset("service.port", service.getPort(), PORT_MAX))
                .each(
                        "service.subsets",
                        service.getSubsetsCount(),
                        i -> checkSubset("service.subsets[" + i + "]", service.getSubsets(i), names, check))
                .that(
                        service.getSubsetsCount() == 0
                                || service.getSubsetsList().stream().anyMatch(subset -> subset.getWeight() > 0),
                        () -> Errors.invalid(
                                "service.subsets",
                                "no subset of the service has a weight, so none would receive traffic",
                                "Give at least one subset a weight above 0."));
        CallPolicy.check(service, check);
    }

    private static void checkSubset(String field, ServiceSubset subset, TreeSet<String> names, Check check) {
        ServiceNames.checkSubset(field + ".name", subset.getName(), check);
        LabelSelector.parse(field + ".labelSelector", subset.getLabelSelector(), check);
        check.text(field + ".meshVersion", subset.getMeshVersion())
                .that(names.add(subset.getName()), () -> Errors.duplicate(field + ".name", "subset", subset.getName()))
                .that(
                        subset.getWeight() >= 0 && subset.getWeight() <= DomainLimits.SUBSET_WEIGHT_MAX,
                        () -> Errors.outOfRange(
                                field + ".weight", subset.getWeight(), 0, DomainLimits.SUBSET_WEIGHT_MAX));
    }
}
