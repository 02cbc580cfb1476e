package io.meshkit.bench.run.everyday;

import static io.meshkit.bench.run.everyday.Steps.console;
import static io.meshkit.bench.run.everyday.Steps.http;
import static io.meshkit.bench.run.everyday.Steps.mesh;
import static io.meshkit.bench.run.everyday.Steps.rest;
import static io.meshkit.bench.run.everyday.Steps.words;

import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

/** The steps that change documents and access: releases, rollbacks, approvals, and ending a principal's access. */
final class ChangeSteps {
    private static final TimedStep PATCH =
            mesh("config patch", "config patch app-00008 --patch", "{\"key1\": \"new\"}");

    /** Leaves version 2 of the document unused. */
    static final TimedStep ROLLBACK =
            mesh("config rollback", "config rollback app-00008").after(PATCH);

    private ChangeSteps() {}

    static List<TimedStep> all() {
        return Stream.of(documents(), approvals(), access())
                .flatMap(List::stream)
                .toList();
    }

    private static List<TimedStep> documents() {
        TimedStep release = new TimedStep("config release", d -> {
            Files.writeString(d.file("candidate.json"), "{\"key1\": \"candidate\"}");
            return d.omnirelay(0, words("mesh config release app-00009 -f candidate.json --steps 50,100"));
        });
        return List.of(
                PATCH,
                ROLLBACK,
                release,
                mesh("config status", "config status app-00009").after(release),
                console("a document with a release", "/meshkit/config/app-00009", "/meshkit/config/app-00009/status")
                        .after(release),
                mesh("config abort", "config abort app-00009").after(release));
    }

    private static List<TimedStep> approvals() {
        TimedStep request = mesh(
                        "request of an approval",
                        "--context ./bob config patch app-00006 --request-approval --patch",
                        "{\"key1\": \"new\"}")
                .after(
                        mesh("access grant bob --as operator --context-out bob"),
                        mesh("policies put review --rpc PatchConfig --config app-00006 --require-approvals 1"));
        return List.of(
                request,
                new TimedStep("approvals review", d -> d.omnirelay(0, "mesh", "approvals", "review", approvalId(d)))
                        .after(request),
                rest("review of approvals", "/meshkit/approvals:review").after(request),
                new TimedStep(
                                "approvals approve",
                                d -> d.omnirelay(0, "mesh", "approvals", "approve", "--yes", approvalId(d)))
                        .after(request));
    }

    private static String approvalId(Deployment deployment) throws IOException, InterruptedException {
        try (Http http = Http.to(deployment.node())) {
            return JsonTrees.parseLenient(http.send("GET", "/meshkit/approvals", ""))
                    .getAsJsonObject()
                    .getAsJsonArray("approvals")
                    .get(0)
                    .getAsJsonObject()
                    .get("id")
                    .getAsString();
        }
    }

    private static List<TimedStep> access() {
        return List.of(
                mesh("access who", "access who CordonPeer --name p-000007"),
                mesh("access end", "access end carol --yes")
                        .after(mesh("access grant carol --as operator --context-out carol")),
                http(
                                "REST end of access",
                                (_, http) -> Result.timed(() -> {
                                    http.send("POST", "/meshkit/access:end", "{\"principal\": \"dave\"}");
                                    return "";
                                }))
                        .after(mesh("access grant dave --as operator --context-out dave")));
    }
}
