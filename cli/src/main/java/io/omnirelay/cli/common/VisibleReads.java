package io.omnirelay.cli.common;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.ListResponses;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.ReadOptions;
import io.omnirelay.cli.output.Streams;
import java.util.stream.Stream;

/**
 * The reads of a session that return what the caller may read, instead of failing if its rights cover only some records.
 * The first limited result prints a note. Commands that need all records, such as backups, must not use this class.
 */
public final class VisibleReads {
    /** The key that marks a limited result in a JSON or YAML document. */
    public static final String LIMITED_KEY = "limited";

    private final Session session;
    private final Streams streams;
    private boolean limited;

    VisibleReads(Session session, Streams streams) {
        this.session = session;
        this.streams = streams;
    }

    /** Returns the request with the session's read options, and with the option for a limited result. */
    @SuppressWarnings("unchecked") // A message's builder builds a message of the same type.
    public <Q extends Message> Q request(Q request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("read");
        if (field == null) {
            return request;
        }
        ReadOptions options = (ReadOptions) session.withReadOptions(request).getField(field);
        return (Q) request.toBuilder()
                .setField(field, options.toBuilder().setVisibleOnly(true).build())
                .build();
    }

    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
        return observed(session.client().call(method, request(request), session.settings()));
    }

    /** Returns the records of a list, whose pages are fetched on demand. */
    public <Q extends Message, R extends Message, E extends Message> Stream<E> list(
            MethodDescriptor<Q, R> method, Q request, Class<E> type) {
        return session.client().pages(method, request(request), session.settings()).stream()
                .flatMap(page -> ListResponses.records(observed(page)).stream())
                .map(type::cast);
    }

    /** Throws if a limited result about the kind of record could only be empty, which would look as if nothing existed. */
    public void requireSome(MethodDescriptor<?, ?> method, String kind) {
        if (RecordKinds.names().contains(kind) && !session.rights().mayCall(method, RecordKinds.ofName(kind))) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "your rights do not cover this command for any record of the kind " + kind,
                    "An administrator can grant the role mesh.read for your records, without a limit to certain RPCs."
                            + " To see your rights, run: omnirelay mesh whoami");
        }
    }

    private <R extends Message> R observed(R response) {
        FieldDescriptor field = response.getDescriptorForType().findFieldByName("read_info");
        if (field != null && response.getField(field) instanceof ReadInfo info) {
            observe(info);
        }
        return response;
    }

    /** Prints the note if this is the first limited result. */
    public void observe(ReadInfo info) {
        if (info.getLimited() && !limited) {
            limited = true;
            streams.note(
                    "the result is limited to the records that your rights cover for this command. To see them, run:"
                            + " omnirelay mesh whoami");
        }
    }

    /** Returns true if a result so far was limited. */
    public boolean wasLimited() {
        return limited;
    }
}
