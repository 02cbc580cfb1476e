package io.meshkit.domain.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.v1.FileMode;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file from before a restore does not undo it. */
class FilesAfterRestoreTest extends ConfigFixture {
    private int requests;

    private Registry.Answer fromFile(Message request, FileMode mode, boolean overrides) {
        return registry.mutate(Registry.with(
                request,
                options -> options.setRequestId("import-" + requests++)
                        .setFileMode(mode)
                        .setUndoDecision(overrides)));
    }

    private Registry.Answer apply(Message request) {
        return fromFile(request, FileMode.FILE_MODE_APPLY, false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void valueThatWasUndone_needsAnOverride_alsoAfterOtherChanges(boolean isDocument) {
        Function<String, Message> write =
                value -> isDocument ? put(value) : Make.request("PutService service {name: 's' role: '" + value + "'}");
        ok(write.apply("good"));
        Backup backup = Backup.of(registry, "q");
        assertThat(apply(write.apply("bad")).error()).isNull();
        backup.restore(registry);

        assertThat(apply(write.apply("bad")).error().getMessage()).endsWith("was changed by the restore of a backup");
        ok(write.apply("better"));
        assertThat(apply(write.apply("bad")).error().getMessage()).endsWith("was changed by the restore of a backup");
        assertThat(apply(write.apply("new")).error()).isNull();
        assertThat(fromFile(write.apply("bad"), FileMode.FILE_MODE_APPLY, true).error())
                .isNull();
    }

    @Test
    void recordThatWasRemoved_isCreatedAgainOnlyByAnImport() {
        Backup backup = Backup.of(registry, "q");
        ok(put("new"));
        backup.restore(registry);

        assertThat(apply(put("new")).error().getMessage()).endsWith("it was deleted by the restore of a backup");
        assertThat(fromFile(put("new"), FileMode.FILE_MODE_IMPORT, false).error())
                .isNull();
    }

    @Test
    void set_undoesOtherChanges_butNoRestore() {
        Function<Message, Registry.Answer> applySet = request -> fromFile(request, FileMode.FILE_MODE_SET, false);
        Message create = Make.request("PutService service {name: 'added'}");
        Message prune = Make.request("DeleteService name: 'pruned'");
        assertThat(applySet.apply(put("good")).error()).isNull();
        ok(Make.request("PutService service {name: 'pruned'}"));
        Backup backup = Backup.of(registry, "q");
        List<Message> badCommit = List.of(put("bad"), create, prune);
        badCommit.forEach(request -> assertThat(applySet.apply(request).error()).isNull());
        backup.restore(registry);

        assertThat(badCommit)
                .map(request -> applySet.apply(request).error().getMessage())
                .allMatch(message -> message.endsWith("by the restore of a backup"));
        assertThat(badCommit)
                .allMatch(request ->
                        fromFile(request, FileMode.FILE_MODE_SET, true).error() == null);
        ok(put("by hand"));
        assertThat(applySet.apply(put("bad")).error()).isNull();
    }

    @Test
    void recordThatTheRestoreHasNotChanged_followsItsFile() {
        assertThat(apply(put("first")).error()).isNull();
        assertThat(apply(put("second")).error()).isNull();
        Backup.of(registry, "q").restore(registry);

        assertThat(apply(put("first")).error()).isNull();
    }
}
