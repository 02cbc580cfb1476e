package io.meshkit.domain.services;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import java.util.regex.Pattern;

/** Names of services and subsets are labels of DNS names, in lower case because DNS ignores case. */
public final class ServiceNames {
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    private ServiceNames() {}

    public static boolean isValid(String name) {
        return LABEL.matcher(name).matches();
    }

    public static void check(String field, String name, Check check) {
        check.that(
                isValid(name),
                field,
                "not a name that DNS can carry: " + Check.shown(name),
                "1–63 of a–z 0–9 -, starting and ending with a letter or digit");
    }

    public static ErrorDetail notFound(String name) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "no service and no role is called " + Check.shown(name),
                "omnirelay mesh services status lists them");
    }
}
