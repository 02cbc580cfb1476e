package io.meshkit.server.node;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.meshkit.server.api.Contract;
import io.omnirelay.transport.openapi.OpenApi;
import io.omnirelay.transport.openapi.ProtoComments;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the OpenAPI document for {@code /openapi.json}. It is generated from the protobuf descriptors on the first
 * request, because it is rarely needed and would slow down start-up.
 */
final class OpenApiDocument implements Supplier<byte[]> {
    private final String version;
    private byte @Nullable [] document;

    OpenApiDocument(String version) {
        this.version = version;
    }

    @Override
    public synchronized byte[] get() {
        byte[] json = document;
        if (json == null) {
            // Contract.all() lists the gRPC services of the public API.
            List<ServiceDescriptor> services = Contract.all().stream()
                    .map(service -> ((ProtoServiceDescriptorSupplier)
                                    Objects.requireNonNull(service.getSchemaDescriptor()))
                            .getServiceDescriptor())
                    .toList();
            json = OpenApi.document("MeshKit Registry", version, services, ProtoComments.contract());
            document = json;
        }
        return json;
    }
}
