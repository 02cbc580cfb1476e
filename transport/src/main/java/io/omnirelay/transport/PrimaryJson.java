package io.omnirelay.transport;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.NodeAddress;
import java.io.IOException;

/** The member of a {@link Problem} that says which region takes the write. */
final class PrimaryJson {
    private PrimaryJson() {}

    static void write(JsonGenerator json, ErrorDetail.Primary primary) throws IOException {
        json.writeStartObject();
        json.writeStringField("region", primary.getRegion());
        json.writeNumberField("epoch", primary.getEpoch());
        json.writeArrayFieldStart("nodes");
        for (NodeAddress node : primary.getNodesList()) {
            json.writeStartObject();
            json.writeStringField("node", node.getNode());
            json.writeStringField("host", node.getHost());
            json.writeNumberField("httpsPort", node.getHttpsPort());
            json.writeNumberField("grpcPort", node.getGrpcPort());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeBooleanField("wholeRegistry", primary.getWholeRegistry());
        json.writeArrayFieldStart("leaseIds");
        for (long id : primary.getLeaseIdsList()) {
            json.writeNumber(id);
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /** @param json at the start of the object */
    static ErrorDetail.Primary read(JsonParser json) throws IOException {
        if (!json.isExpectedStartObjectToken()) {
            throw new IOException("primary is not a JSON object");
        }
        ErrorDetail.Primary.Builder primary = ErrorDetail.Primary.newBuilder();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            switch (name) {
                case "region" -> primary.setRegion(json.getText());
                case "epoch" -> primary.setEpoch(json.getLongValue());
                case "wholeRegistry" -> primary.setWholeRegistry(json.getBooleanValue());
                case "nodes" -> {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        primary.addNodes(node(json));
                    }
                }
                case "leaseIds" -> {
                    while (json.nextToken() == JsonToken.VALUE_NUMBER_INT) {
                        primary.addLeaseIds(json.getLongValue());
                    }
                }
                default -> json.skipChildren();
            }
        }
        return primary.build();
    }

    private static NodeAddress node(JsonParser json) throws IOException {
        NodeAddress.Builder node = NodeAddress.newBuilder();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            switch (name) {
                case "node" -> node.setNode(json.getText());
                case "host" -> node.setHost(json.getText());
                case "httpsPort" -> node.setHttpsPort(json.getIntValue());
                case "grpcPort" -> node.setGrpcPort(json.getIntValue());
                default -> json.skipChildren();
            }
        }
        return node.build();
    }
}
