package io.omnirelay.cli.doctor;

import io.meshkit.domain.leases.HoldTexts;
import io.meshkit.v1.GetLeaseSummaryResponse;

/** Reports what the mass-expiry guard is holding. */
public final class ExpiryChecks {
    private ExpiryChecks() {}

    public static Finding check(GetLeaseSummaryResponse summary) {
        if (!summary.getGuardEngaged()) {
            return Check.EXPIRY.ok("quorum", "the mass-expiry guard holds no peer");
        }
        return Check.EXPIRY
                .warning(
                        "quorum",
                        HoldTexts.describe(
                                summary,
                                summary.getHeld(),
                                summary.getHeldRolesMap().keySet()),
                        "check that peers can reach the registry; release the guard only if they are gone")
                .withCommand("omnirelay mesh leases release-guard --reason REASON");
    }
}
