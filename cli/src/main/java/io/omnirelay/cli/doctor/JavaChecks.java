package io.omnirelay.cli.doctor;

import io.meshkit.v1.GetQuorumStatusResponse;
import io.omnirelay.transport.internal.Base64Defect;
import java.util.Optional;

/** Checks the Java runtimes of the members and of this command for the {@link Base64Defect}. */
public final class JavaChecks {
    private JavaChecks() {}

    /** Checks the runtime of this command, which the launcher also uses for the nodes and agents that it starts. */
    public static Finding checkThisCommand() {
        return check("this command", Runtime.version(), Base64Defect.thisJvmUsesIntrinsic(), "OMNIRELAY_JAVA_OPTS");
    }

    static Finding checkMember(String node, GetQuorumStatusResponse status) {
        if (status.getJavaVersion().isEmpty()) {
            return DoctorCheck.JAVA.unknown(
                    node,
                    "the member is too old to report its Java version. Before Java 25.0.5.1, it is exposed to the defect JDK-8392044; upgrade the member");
        }
        return check(
                node,
                Runtime.Version.parse(status.getJavaVersion()),
                status.getBase64Intrinsic(),
                "OMNIRELAY_SERVER_JAVA_OPTS");
    }

    private static Finding check(String subject, Runtime.Version java, boolean usesIntrinsic, String optionsVariable) {
        Optional<String> fix = Base64Defect.fixFor(java);
        if (fix.isEmpty()) {
            return DoctorCheck.JAVA.ok(subject, "Java " + java);
        }
        String observation = "Java " + java + " has a defect in its Base64 intrinsic (JDK-8392044)";
        return usesIntrinsic
                ? DoctorCheck.JAVA
                        .warning(
                                subject,
                                observation + ", and the intrinsic is enabled",
                                "Update to Java " + fix.get() + " or newer, or turn the intrinsic off")
                        .withCommand(optionsVariable + "=" + Base64Defect.WORKAROUND)
                : DoctorCheck.JAVA.ok(subject, observation + ", which is not in use; Java " + fix.get() + " fixes it");
    }
}
