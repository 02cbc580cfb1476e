package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.WatchConfigRequest;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.output.Names;
import java.util.Optional;
import java.util.function.Supplier;

/** Config documents: text files and JSON objects. */
final class ConfigDescriptor extends RecordDescriptor<ConfigDocument> {

    ConfigDescriptor() {
        key("name", "NAME", "The document's name.");

        verb("list", ConfigServiceGrpc::getListConfigMethod, "Lists documents in order of name.");
        confirmed("delete", "delete", ConfigServiceGrpc::getDeleteConfigMethod, "Deletes a document.");

        search("name");
        selector("Label selector: key=value, key!=value, key, !key, separated by commas.");

        columns.name("NAME", ConfigDocument::getName)
                .number("VERSION", c -> c.getMeta().getVersion())
                .number("REVISION", c -> c.getMeta().getModRevision())
                .text("UPDATED", c -> Names.format(c.getMeta().getUpdatedAt()))
                .text(
                        "BY",
                        c -> Texts.actor(c.getMeta().getUpdatedBy(), c.getMeta().getUpdatedByName()))
                .text("TICKET", c -> c.getMeta().getChangeTicket())
                .text("FORMAT", ConfigContent::formatName)
                .text(
                        "CANDIDATE",
                        c -> ConfigReleases.isRunning(c.getRelease())
                                ? Long.toString(c.getRelease().getCandidate().getVersion())
                                : "");
    }

    @Override
    public Optional<Supplier<Message>> watchRequest() {
        return Optional.of(() -> WatchConfigRequest.getDefaultInstance());
    }
}
