package io.omnirelay.cli.doctor;

import io.meshkit.domain.leases.HoldTexts;
import io.meshkit.v1.GetLeaseSummaryResponse;

/** Reports what the mass-expiry guard is holding. */
public final class ExpiryChecks {
    private ExpiryChecks() {}

    public static Finding check(GetLeaseSummaryResponse summary) {
        if (!summary.getGuardEngaged()) {
            return DoctorCheck.EXPIRY.ok("quorum", "the mass-expiry guard holds no peer");
        }
        return DoctorCheck.EXPIRY
                .warning(
                        "quorum",
                        HoldTexts.describe(
                                summary,
                                summary.getHeld(),
                                summary.getHeldRolesMap().keySet()),
                        "Check that the peers can reach the registry."
                                + " Only if they are really down, let their leases expire")
                .withCommand("omnirelay mesh leases release-guard --reason REASON");
    }
}
