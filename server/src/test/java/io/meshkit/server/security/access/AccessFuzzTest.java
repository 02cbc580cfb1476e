package io.meshkit.server.security.access;

import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import java.security.SecureRandom;
import java.util.List;

/** The access file, and the tokens that the registry issues. */
public final class AccessFuzzTest extends FuzzTargets {

    private static void token(String text) {
        TokenText.idOf(text);
        JoinTokenText.idOf(text);
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        SecureRandom random = new SecureRandom();
        return List.of(
                FuzzTarget.ofText(
                                "access-file",
                                text -> AccessFile.parse("access.yaml", text).seed())
                        .rejectsWith(ConfigException.class)
                        .seeds(AccessFileTest.DOCUMENT),
                FuzzTarget.ofText("token", AccessFuzzTest::token)
                        .seeds(
                                TokenText.generate(random).text(),
                                JoinTokenText.generate(random, "f".repeat(64)).text()));
    }
}
