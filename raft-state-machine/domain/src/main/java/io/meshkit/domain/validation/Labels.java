package io.meshkit.domain.validation;

import io.meshkit.v1.RecordMeta;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Validates and applies a partial update of a record's labels, which sets some keys, removes others, and keeps the
 * rest.
 */
public final class Labels {
    private Labels() {}

    /** Validates the labels to set and the keys to remove. The field parameters name them in error messages. */
    public static void check(
            Map<String, String> labelsToSet,
            String setField,
            List<String> keysToRemove,
            String removeField,
            Check check) {
        check.labels(setField, labelsToSet);
        for (String key : keysToRemove) {
            check.labelKey(removeField, key)
                    .that(
                            !labelsToSet.containsKey(key),
                            () -> Errors.invalid(
                                    removeField,
                                    "label " + Check.quote(key) + " is both set and removed",
                                    "Either set the label or remove it."));
        }
    }

    /** Returns the metadata with the changed labels; errors in the resulting set of labels are added to the check. */
    public static RecordMeta change(
            RecordMeta meta, Map<String, String> labelsToSet, List<String> keysToRemove, String field, Check check) {
        TreeMap<String, String> labels = new TreeMap<>(meta.getLabelsMap());
        keysToRemove.forEach(labels::remove);
        labels.putAll(labelsToSet);
        check.labels(field, labels);
        return meta.toBuilder().clearLabels().putAllLabels(labels).build();
    }
}
