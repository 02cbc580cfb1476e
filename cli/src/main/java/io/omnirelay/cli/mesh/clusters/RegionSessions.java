package io.omnirelay.cli.mesh.clusters;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.Region;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.CurrentMembers;
import io.omnirelay.cli.common.LocalRegions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Opens and caches one client session per region for a replication or failover command. A region is a registry cluster
 * (quorum) at one site, which replicates with the others.
 *
 * <p>The "home" region is the one that the command's context (its client.yaml) points to, and all sessions use that
 * context's credential. The address of a region on this machine is read from its files; other addresses are requested
 * from the home region. Not thread-safe.
 */
final class RegionSessions implements AutoCloseable {
    /** The short timeout for calls that test whether a region is up, or that look up a region's address. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private final MeshCommand mesh;
    private final ContextResolver context;
    private final Optional<LocalRegions> localRegions;
    private final Session home;
    private final Map<String, Session> sessionsByRegion = new HashMap<>();
    private @Nullable ListRegionsResponse cachedRegionList;

    RegionSessions(MeshCommand mesh) {
        this.mesh = mesh;
        this.context = ContextResolver.resolve(mesh.global().context(), mesh.streams());
        this.localRegions = LocalRegions.containing(context.directory());
        this.home = mesh.sessionOfOneRegion();
    }

    /** Returns the session with the home region. */
    Session home() {
        return home;
    }

    /**
     * Returns {@link #home} if it is reachable. Otherwise, if the context is the top-level directory of a multi-region
     * setup on this machine, returns the first other region of that setup that is reachable. Falls back to home.
     */
    Session firstReachable() {
        Optional<LocalRegions> regions = context.regions();
        if (regions.isEmpty() || isReachable(home)) {
            return home;
        }
        return regions.get().names().stream()
                .filter(name -> !name.equals(regions.get().current())
                        && localClientYaml(name).isPresent())
                .map(this::forRegion)
                .filter(this::isReachable)
                .findFirst()
                .orElse(home);
    }

    private boolean isReachable(Session session) {
        try {
            ReplicationStatuses.list(session, probeTimeout());
            return true;
        } catch (RegistryException e) {
            // A non-retryable error is a response, so the region is up.
            return !e.code().retryable();
        }
    }

    private Duration probeTimeout() {
        return mesh.global().settings(PROBE_TIMEOUT).deadline();
    }

    private ListRegionsResponse listRegions(Duration timeout) {
        if (cachedRegionList == null) {
            cachedRegionList = ReplicationStatuses.list(home, timeout);
        }
        return cachedRegionList;
    }

    /** Returns true if a region has this name. */
    boolean isRegion(String name) {
        try {
            cachedRegionList = ReplicationStatuses.list(home);
            return find(cachedRegionList, name).isPresent();
        } catch (RegistryException e) {

            // The home region did not respond. If local files show that the name is a region, use the error that
            // suggests a forced failover.
            throw localClientYaml(name).isPresent() ? ClusterErrors.primaryUnreachable(e) : e;
        }
    }

    /** Returns a session with the primary region, or {@link #home} if replication is not set up. */
    Session primary() {
        ListRegionsResponse regionList = listRegions(home.settings().deadline());
        String primary = regionList.getPrimary().getRegion();
        return primary.isEmpty() || primary.equals(regionList.getRegion()) ? home : forRegion(primary);
    }

    /** Returns a session with the named region. */
    Session forRegion(String name) {
        Optional<Path> localConfig = localClientYaml(name);
        if (localConfig.isPresent()) {
            return sessionsByRegion.computeIfAbsent(
                    name,
                    key -> home.withEndpoints(
                            ClientContext.load(localConfig.get()).endpoints()));
        }
        ListRegionsResponse regionList = listRegionsToLocate(name);
        // getRegion() is the name of the responding region, and is empty if replication is not set up.
        if (regionList.getRegion().isEmpty()) {
            throw ReplicationStatuses.notReplicated();
        }
        if (regionList.getRegion().equals(name)) {
            return home;
        }
        Region region = find(regionList, name)
                .orElseThrow(() -> RegistryException.of(
                        ErrorCode.NOT_FOUND,
                        "region " + name + " not found",
                        "Specify one of: "
                                + regionList.getRegionsList().stream()
                                        .map(Region::getName)
                                        .collect(Collectors.joining(", "))
                                + "."));
        List<Endpoint> nodes = CurrentMembers.endpoints(region.getNodesList());
        return sessionsByRegion.computeIfAbsent(name, key -> home.withEndpoints(nodes));
    }

    private ListRegionsResponse listRegionsToLocate(String name) {
        try {
            return listRegions(probeTimeout());
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                throw e;
            }
            throw RegistryException.of(
                    ErrorCode.NO_QUORUM,
                    "failed to get the address of region " + name + " from the quorum in " + context.clientYaml() + ": "
                            + e.detail().getMessage(),
                    "Specify the client.yaml of " + name + " with --context.",
                    e);
        }
    }

    private static Optional<Region> find(ListRegionsResponse regionList, String name) {
        return regionList.getRegionsList().stream()
                .filter(region -> region.getName().equals(name))
                .findFirst();
    }

    private Optional<Path> localClientYaml(String name) {
        return localRegions
                .filter(regions -> regions.names().contains(name))
                .map(regions -> regions.clientYaml(name))
                .filter(Files::exists);
    }

    /**
     * Makes the new primary the default for later commands, if it runs on this machine. A failure only prints a note,
     * because the promotion has succeeded.
     */
    void recordNewPrimary(String name) {
        try {
            if (localClientYaml(name).isPresent()) {
                localRegions.orElseThrow().pointAt(name);
            }
        } catch (IOException e) {
            mesh.streams()
                    .err()
                    .println("note: failed to point client.yaml at the new primary: " + FileErrors.describe(e)
                            + ". Specify the client.yaml of " + name + " with --context.");
        }
    }

    @Override
    public void close() {
        sessionsByRegion.values().forEach(Session::close);
        home.close();
    }
}
