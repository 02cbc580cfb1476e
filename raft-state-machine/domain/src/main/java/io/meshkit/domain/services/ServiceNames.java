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
        check.required(field, name, "give the name of a service or a role").text(field, name);
    }

    static void checkRecord(String field, String name, Check check) {
        check.id(field, name)
                .that(
                        ServiceRules.fitsXds(name),
                        field,
                        "xDS reserves the name " + Check.quote(name),
                        "choose another");
    }

    static void checkSubset(String field, String name, Check check) {
        check.that(
                LABEL.matcher(name).matches(),
                field,
                "not a name that DNS can carry: " + Check.quote(name),
                "1–63 of a–z 0–9 -, starting and ending with a letter or digit");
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
                "no service and no role is called " + Check.quote(name),
                "check the name, or register an instance; an administrator can list them with omnirelay mesh services status");
    }
}
