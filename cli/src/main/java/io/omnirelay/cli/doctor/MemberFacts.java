package io.omnirelay.cli.doctor;

import io.meshkit.v1.GetQuorumStatusResponse;
import org.jspecify.annotations.Nullable;

/**
 * What a member reports about itself.
 *
 * @param clock null if it did not report its time
 */
public record MemberFacts(
        String node,
        GetQuorumStatusResponse status,
        @Nullable ClockOffset clock) {}
