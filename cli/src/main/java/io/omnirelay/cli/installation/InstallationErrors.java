package io.omnirelay.cli.installation;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.nio.file.Path;

/** The errors about the installed distribution and its startup caches. */
final class InstallationErrors {
    private InstallationErrors() {}

    static RegistryException serverNotInstalled() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "this command needs the server, and the package omnirelay-cli does not include it",
                "Install the package meshkit-registry; see docs/operations/install.md.");
    }

    static RegistryException jarsChanged(Path library) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot create a startup cache: the jars in " + library + " changed while it was being built",
                "Everything works without the caches, but starts more slowly."
                        + " To try again, run: omnirelay quorum train");
    }
}
