package orders;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/** The service's one method, which names the instance that answers. Yours would be generated from a proto. */
final class Orders {
    static final MethodDescriptor<Empty, StringValue> WHO = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Empty.getDefaultInstance()),
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("orders.Orders/Who")
            .build();

    private Orders() {}
}
