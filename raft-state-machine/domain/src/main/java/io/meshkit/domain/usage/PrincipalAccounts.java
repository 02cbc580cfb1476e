package io.meshkit.domain.usage;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.EncodedChange;
import io.meshkit.domain.kernel.StorageAccounts;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.v1.ErrorDetail;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gives the kernel access to the accounts of this package, within one command. */
public record PrincipalAccounts(CommandContext context, Overlay overlay) implements StorageAccounts {
    @Override
    public @Nullable ErrorDetail charge(List<EncodedChange> changes) {
        return new StorageCharges(context, overlay, changes).charge();
    }

    @Override
    public void clear() {
        new RecordAccounts(overlay).clear();
    }

    @Override
    public void startRecount() {
        new RecordAccounts(overlay).startRecount();
    }

    @Override
    public void continueRecount() {
        new RecordAccounts(overlay).continueRecount();
    }
}
