package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.QuotaServiceGrpc;

/** Quotas: limits on the number of shards in a namespace. */
final class QuotaDescriptor extends RecordDescriptor<NamespaceQuota> {

    QuotaDescriptor() {
        key("namespace", "NAMESPACE", "The namespace; * sets the default for namespaces without their own quota.");

        verb(
                "list",
                QuotaServiceGrpc::getListQuotasMethod,
                "Lists quotas in order of namespace. For their usage, see mesh capacity.");
        verb("get", QuotaServiceGrpc::getGetQuotaMethod, "Shows one quota.");
        verb("put", QuotaServiceGrpc::getPutQuotaMethod);
        confirmed(
                "delete",
                "delete",
                QuotaServiceGrpc::getDeleteQuotaMethod,
                "Deletes a quota. The namespace is then limited by the * quota, or by the registry's limit.");

        search("namespace");

        field(
                        "--shards-max N",
                        "shards_max",
                        "Maximum number of shards, 0 or more. Required unless the quota is updated.")
                .as(Long.class);
        columns.text("NAMESPACE", NamespaceQuota::getNamespace);
        columns.number("SHARDS-MAX", NamespaceQuota::getShardsMax);
        columns.number("REVISION", quota -> quota.getMeta().getModRevision());
        column("DESCRIPTION", field("--description TEXT", "description"));
    }

    @Override
    public boolean readsFile() {
        return false;
    }
}
