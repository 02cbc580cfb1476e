package io.omnirelay.cli.mesh;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.meshkit.v1.PageRequest;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.kinds.FieldOption;
import picocli.CommandLine.Model.CommandSpec;

/** The options of {@code list}: the kind's filters, the limit, and for some kinds {@code --sort} and {@code --watch}. */
public final class ListOptions extends RecordArguments {

    public final ListFlags flags = new ListFlags();
    public final WatchFlag watch = new WatchFlag();
    private final SortFlag sort = new SortFlag();

    @Override
    void addArguments() {
        command.addMixin("flags", CommandSpec.forAnnotatedObject(flags));
        if (descriptor.watchRequest().isPresent()) {
            command.addMixin("sort", CommandSpec.forAnnotatedObject(sort));
            command.addMixin("watch", CommandSpec.forAnnotatedObject(watch));
        }
        descriptor.verb("list").options().forEach(option -> option.addTo(command));
    }

    /** Returns the request of the kind's list RPC. */
    public Message request() {
        Message.Builder request = descriptor.verb("list").request(command);
        Descriptor type = request.getDescriptorForType();
        request.setField(
                type.findFieldByName("page"),
                PageRequest.newBuilder().setSize(flags.pageSize()).build());
        if (!sort.orderBy.isEmpty()) {
            request.setField(type.findFieldByName("order_by"), sort.orderBy);
        }
        return request.build();
    }

    public int run() {
        if (watch.enabled) {
            return mesh().watch(watchRequest(), group);
        }
        return mesh().list(descriptor.verb("list").method(), request(), Message.class, descriptor.table(), flags);
    }

    /** The filters of a watch have the names of those of the list. */
    private Message watchRequest() {
        Message.Builder request = descriptor.watchRequest().orElseThrow().get().newBuilderForType();
        for (FieldOption filter : descriptor.verb("list").options()) {
            if (filter.isGiven(command) && request.getDescriptorForType().findFieldByName(filter.path()) == null) {
                throw OptionValues.conflict(filter.name(), "--watch");
            }
            filter.apply(command, request);
        }
        if (flags.limit != Long.MAX_VALUE) {
            throw OptionValues.conflict("--limit", "--watch");
        }
        if (!sort.orderBy.isEmpty()) {
            throw OptionValues.conflict("--sort", "--watch");
        }
        return request.build();
    }
}
