package io.meshkit.client.internal.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.TaskErrors;
import java.util.concurrent.TimeUnit;

/** The errors of a worker and of the shards that it holds. */
final class OwnershipErrors {
    private OwnershipErrors() {}

    static RegistryException notOwned(HeldShard shard) {
        return RegistryException.of(
                ErrorCode.LEASE_EXPIRED, shard + " is no longer owned by this worker", "Stop working on the shard.");
    }

    static RegistryException slowHandler(String shardId, String activity, long nanos) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "shard " + shardId + ": " + activity + " has not finished after "
                        + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s",
                "If it has thrown, see the earlier entry in this log. Otherwise take a thread dump to see where it is blocked.");
    }

    static RegistryException nodeIdInUse(String worker, RegistryException rejection) {
        return RegistryException.of(
                rejection.code(),
                "another process has the peer id of " + worker
                        + ", or an earlier process exited without deregistering: "
                        + rejection.detail().getMessage(),
                "Give each process its own peer id with ShardOwnerOptions.withNodeId()."
                        + " This process gets its shards when the other process's lease expires.");
    }

    static RegistryException workStopped(String reason) {
        return RegistryException.of(
                ErrorCode.LEASE_EXPIRED,
                "this worker has stopped serving its shards, because " + reason,
                "The worker resumes automatically once it has a valid lease. If this repeats, check the connection to"
                        + " the registry and the credential, and look for long pauses of this process.");
    }

    static RegistryException handlerThrew(String method, Object shard, Throwable thrown) {
        return TaskErrors.thrownBy("the application's ShardHandler." + method + "() for " + shard, thrown);
    }

    static RegistryException registryTooOld() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the registry is too old for the workers of this SDK, because it is below feature level 6",
                "Upgrade the registry to 0.6.0 or later and finalize the upgrade, then start the worker again.");
    }
}
