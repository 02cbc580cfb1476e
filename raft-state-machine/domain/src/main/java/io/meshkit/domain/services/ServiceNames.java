package io.meshkit.domain.services;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.records.DnsSpellings;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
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
        check.id(field, name)
                .that(
                        ServiceRules.fitsXds(name),
                        () -> Errors.invalid(
                                field,
                                "the name " + Check.quote(name) + " is reserved by Envoy's discovery protocol (xDS)",
                                "Choose another name."));
    }

    static void checkSubset(String field, String name, Check check) {
        check.that(
                LABEL.matcher(name).matches(),
                () -> Errors.invalid(
                        field,
                        "the subset name " + Check.quote(name) + " is not a valid DNS label",
                        "Use 1 to 63 lower-case letters, digits or hyphens, starting and ending with a letter or"
                                + " digit."));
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
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "there is no service or peer role named " + Check.quote(name),
                "Check the name, or register an instance. To list the services, run this with unrestricted read access:"
                        + " omnirelay mesh services status");
    }
}
