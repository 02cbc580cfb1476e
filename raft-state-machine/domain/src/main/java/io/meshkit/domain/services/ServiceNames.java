package io.meshkit.domain.services;

import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.records.DnsSpellings;
import io.meshkit.domain.validation.Check;
import io.meshkit.v1.Command;
import io.meshkit.v1.ErrorDetail;
import java.util.regex.Pattern;

/**
 * Validates the names of services and their subsets. Any peer role can be looked up as a service, but a service record
 * needs a name that is valid in xDS, and a subset one that is a valid DNS label.
 */
public final class ServiceNames {
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    private ServiceNames() {}

    /** Validates a name that is being looked up. */
    public static void check(String field, String name, Check check) {
        check.required(field, name, "Specify the name of a service or a role.").text(field, name);
    }

    static void checkRecord(String field, String name, Check check) {
        check.id(field, name).that(ServiceRules.fitsXds(name), () -> ServiceErrors.reservedName(field, name));
    }

    static void checkSubset(String field, String name, Check check) {
        check.that(LABEL.matcher(name).matches(), () -> ServiceErrors.invalidSubsetName(field, name));
    }

    /** Returns the feature level at which all members accept the service's name in the command. */
    public static int neededLevel(Command command) {
        if (command.hasPutService()) {
            return neededLevel(command.getPutService().getService().getName());
        }
        return command.hasDeleteService()
                ? neededLevel(command.getDeleteService().getName())
                : FeatureLevel.FIRST;
    }

    private static int neededLevel(String name) {
        return LABEL.matcher(name).matches() ? FeatureLevel.FIRST : DnsSpellings.LEVEL;
    }

    public static ErrorDetail notFound(String name) {
        return ServiceErrors.notFound(name);
    }
}
