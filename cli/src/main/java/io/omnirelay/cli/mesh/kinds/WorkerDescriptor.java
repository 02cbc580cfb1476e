package io.omnirelay.cli.mesh.kinds;

import io.meshkit.domain.summaries.RecordSummaries;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.Worker;
import io.omnirelay.cli.mesh.tables.RebalanceTexts;
import io.omnirelay.cli.output.Names;

/** Workers: the processes that work on shards. */
final class WorkerDescriptor extends RecordDescriptor<Worker> {

    WorkerDescriptor() {
        key("namespace", "NAMESPACE", "The namespace whose shards the worker works on.");
        key("node_id", "NODE", "The id of the worker's peer.");

        verb("list", OwnershipServiceGrpc::getListWorkersMethod, "Lists workers in order of namespace and node.");
        verb("get", OwnershipServiceGrpc::getGetWorkerMethod, "Shows one worker.");
        verb(
                        "retire",
                        OwnershipServiceGrpc::getRetireWorkerMethod,
                        "Moves a worker's shards to other workers. It keeps working on each shard until it"
                                + " releases it.")
                .with(new FieldOption("--lease ID", "lease_id", "Apply only if this is the worker's lease.")
                        .as(Long.class));
        confirmed(
                        "delete",
                        "remove",
                        OwnershipServiceGrpc::getRemoveWorkerMethod,
                        "Removes a worker and revokes its lease. Other workers can claim its shards immediately,",
                        "so make sure that its process has stopped working on them.")
                .with(new FieldOption("--lease ID", "lease_id", "Apply only if this is the worker's lease.")
                        .as(Long.class));

        filter("-n --namespace NAMESPACE", "namespace");
        filter("--node-id PEER", "node_id");
        search("node id");

        columns.name("NAMESPACE", Worker::getNamespace)
                .name("NODE", Worker::getNodeId)
                .state("STATE", worker -> RecordSummaries.of(worker).getState())
                .number("LEASE", worker -> worker.getLease().getId())
                .text("TTL", worker -> Names.format(worker.getLease().getTtl()))
                .number(
                        "WEIGHT",
                        worker -> worker.getWeight() == 0 ? "1" : RebalanceTexts.formatNumber(worker.getWeight()))
                .text(
                        "CAPACITY",
                        worker -> worker.getCapacity() == 0 ? "" : RebalanceTexts.formatNumber(worker.getCapacity()))
                .number("REVISION", worker -> worker.getMeta().getModRevision())
                .prose("FAILURE", worker -> worker.getFailure().getReason());
    }
}
