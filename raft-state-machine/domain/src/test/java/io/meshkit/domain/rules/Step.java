package io.meshkit.domain.rules;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.meshkit.domain.Registry;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegistryRecord;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * One mutation of a run, with the records of its region before and after it. Records are keyed as {@code kind/name}.
 *
 * @param dryRun the answer of a dry run just before
 */
record Step(
        String region,
        Caller caller,
        Message request,
        Registry.Answer dryRun,
        Registry.Answer answer,
        SortedMap<String, RegistryRecord> before,
        SortedMap<String, RegistryRecord> after) {

    /** The change of one record. A side on which it does not exist is the default instance. */
    record Change(String key, RegistryRecord before, RegistryRecord after) {
        String kind() {
            return key.substring(0, key.indexOf('/'));
        }

        String name() {
            return key.substring(key.indexOf('/') + 1);
        }

        boolean isCreation() {
            return before.equals(RegistryRecord.getDefaultInstance());
        }

        boolean isRemoval() {
            return after.equals(RegistryRecord.getDefaultInstance());
        }

        boolean isUpdate() {
            return !isCreation() && !isRemoval();
        }
    }

    String rpc() {
        return Requests.rpcName(request);
    }

    MutationOptions options() {
        return Requests.options(request);
    }

    /** Returns true if the mutation itself was made now, and not only requested or answered again. */
    boolean isApplied() {
        return !answer.isRejected()
                && !answer.result().getReplayed()
                && !options().getRequestApproval();
    }

    List<Change> changes() {
        RegistryRecord none = RegistryRecord.getDefaultInstance();
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .map(key -> new Change(key, before.getOrDefault(key, none), after.getOrDefault(key, none)))
                .filter(change -> !change.before().equals(change.after()))
                .toList();
    }

    @Override
    public String toString() {
        return region + ": " + caller.principal() + " " + rpc() + " "
                + TextFormat.printer().emittingSingleLine(true).printToString(request)
                + "-> " + (answer.isRejected() ? answer.error().getMessage() : "ok");
    }
}
