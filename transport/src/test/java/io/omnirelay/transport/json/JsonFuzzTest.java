package io.omnirelay.transport.json;

import com.google.protobuf.Struct;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.UpdatePeerRequest;
import io.omnirelay.transport.Problem;
import io.omnirelay.transport.policy.PolicyReader;
import java.io.IOException;
import java.util.List;

/** The JSON of request bodies, problem documents and transport policies. */
public final class JsonFuzzTest extends FuzzTargets {

    /** A message that was accepted must be printable, or it would break every list that contains it. */
    private static void request(byte[] json) {
        TransactRequest.Builder request = TransactRequest.newBuilder();
        ProtoJson.parse(json, request);
        ProtoJson.print(request);
    }

    private static void policy(byte[] json) {
        Struct.Builder document = Struct.newBuilder();
        ProtoJson.parse(json, document);
        PolicyReader.read(document.build());
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        return List.of(
                FuzzTarget.ofBytes("json-request", JsonFuzzTest::request)
                        .rejectsWith(RegistryException.class)
                        .seeds("""
 {"options": {"reason": "a\\u00e9\\n"}, "operations": [
   {"registerPeer": {"leaseTtl": "1.5s", "peer": {"id": "a", "status": "PEER_STATUS_ALIVE",
     "meta": {"labels": {"k": "v"}, "updatedAt": "2026-01-01T00:00:00.5+01:00"},
     "health": {"pending": "7", "errorRate": 1e-3}}}},
   {"patchConfig": {"name": "c", "patch": {"a": [1, null, true, {"b": "c"}]}}}]}
 """),
                FuzzTarget.ofBytes(
                                "json-merge-patch",
                                json -> ProtoJson.parseMergePatch(json, UpdatePeerRequest.newBuilder()))
                        .rejectsWith(RegistryException.class)
                        .seeds("""
 {"updateMask": "role,zone", "peer": {"zone": null, "meta": {"labels": {"a": null, "b": "c"}}}}
 """),
                FuzzTarget.ofText("json-number", FreeNumbers::parse)
                        .rejectsWith(IllegalArgumentException.class)
                        .seeds("0", "-1.25e+10", "9007199254740991"),
                FuzzTarget.ofBytes("problem", Problem::parse)
                        .rejectsWith(IOException.class)
                        .seeds(Problem.of(404, ErrorCode.NOT_FOUND, "no such peer", "list them")
                                .toJson()),
                FuzzTarget.ofBytes("transport-policy", JsonFuzzTest::policy)
                        .rejectsWith(RegistryException.class)
                        .seeds("""
 {"categories": [{"name": "control", "transports": ["grpc"], "encodings": ["json"]}],
  "exceptions": [{"endpoint": "a", "approvedBy": "b", "reason": "c", "expires": "2030-01-01"}]}
 """));
    }
}
