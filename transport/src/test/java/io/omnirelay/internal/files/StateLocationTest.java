package io.omnirelay.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateLocationTest {
    @Test
    void home_isUsed_unlessOnlyTheAccountHasState(@TempDir Path home, @TempDir Path account) throws Exception {
        assertThat(StateLocation.inHome(home, account)).isEqualTo(home.resolve(".omnirelay"));

        Path accountState = Files.createDirectory(account.resolve(".omnirelay"));
        assertThat(StateLocation.inHome(home, account)).isEqualTo(accountState);

        Path homeState = Files.createDirectory(home.resolve(".omnirelay"));
        assertThat(StateLocation.inHome(home, account)).isEqualTo(homeState);
    }

    @Test
    void emptyOrRelativeHome_isIgnored(@TempDir Path account) {
        assertThat(StateLocation.inHome(Path.of(""), account)).isEqualTo(account.resolve(".omnirelay"));
        assertThat(StateLocation.inHome(Path.of("~"), account)).isEqualTo(account.resolve(".omnirelay"));
    }
}
