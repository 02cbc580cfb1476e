package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.LocalRegions;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.LinkFiles;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.OffSiteReminder;
import io.omnirelay.cli.quorum.files.Ports;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Handles the files of a multi-region setup on this machine for {@code quorum up}. Such a setup is a directory with one
 * quorum (registry cluster) per region, each in a subdirectory. This class finds the setup that the command's options
 * select, and creates the files of regions that do not exist yet.
 */
record RegionFiles(UpCommand up) {
    private static final int REGIONS_MAX = 9;
    private static final int REGION_PORT_STEP = 100;

    /**
     * Returns the multi-region setup that the options select, or empty if they select a single quorum. A new setup is
     * validated and saved, but its quorums are created only by {@link #createMissing}.
     */
    Optional<LocalRegions> find(ContextResolver resolver) throws IOException {
        boolean isExplicit = resolver.source() == ContextResolver.Source.OPTION
                || resolver.source() == ContextResolver.Source.ENVIRONMENT;
        Optional<LocalRegions> selectedSetup =
                resolver.regions().filter(regions -> isExplicit || matchesOptions(regions));
        List<String> names = up.regions;
        if (selectedSetup.isPresent() || names == null) {
            return selectedSetup.map(this::requireMatchesOptions);
        }
        Layout layout =
                Layout.of(isExplicit ? resolver.directory() : up.quorum.state().defaultRegions());
        // The layout is the directory that the user named, or else the default one for multi-region setups.
        Optional<LocalRegions> existingSetup = LocalRegions.load(layout.directory());
        return Optional.of(
                existingSetup.isPresent() ? requireMatchesOptions(existingSetup.get()) : createSetup(layout, names));
    }

    private boolean matchesOptions(LocalRegions regions) {
        return (up.regions == null || up.regions.equals(regions.names()))
                && (up.nodes == null || up.nodes == regions.nodes())
                && (up.basePort == null || up.basePort == regions.basePort());
    }

    private LocalRegions requireMatchesOptions(LocalRegions regions) {
        if (!matchesOptions(regions)) {
            throw RegistryException.precondition(
                    "the options do not match the existing regions: " + regions.directory() + " was created with "
                            + regions.options(),
                    "Specify the same options, or another directory with --data.");
        }
        return regions;
    }

    private LocalRegions createSetup(Layout layout, List<String> names) throws IOException {
        if (names.size() < 2
                || names.size() > REGIONS_MAX
                || Set.copyOf(names).size() < names.size()
                || !names.stream().allMatch(name -> name.matches(LocalRegions.NAME))) {
            throw RegistryException.invalid(
                    "--regions: '" + String.join(",", names) + "' is not valid",
                    "Specify 2 to " + REGIONS_MAX
                            + " different names of lower-case letters, digits and dashes, such as eu,us,ap. A name has"
                            + " at most 63 characters, and cannot begin or end with a dash.");
        }
        LocalRegions regions = new LocalRegions(
                layout.directory(),
                names,
                Objects.requireNonNullElse(up.nodes, UpCommand.NODES_DEFAULT),
                Objects.requireNonNullElse(up.basePort, UpCommand.BASE_PORT_DEFAULT));
        UpCommand.validateSizeAndPort(regions.nodes(), regions.basePort());
        if (QuorumFiles.exist(layout)) {
            throw RegistryException.precondition(
                    "cannot create regions in " + layout.directory() + ": it already contains a single quorum",
                    "Specify an empty or new directory with --data.");
        }
        QuorumFiles.checkUsable(layout);
        names.forEach(name -> Ports.checkFree(nodeSpecs(regions, name)));
        regions.save();
        return regions;
    }

    private static List<NodeSpec> nodeSpecs(LocalRegions regions, String name) {
        return NodeSpec.onLoopback(
                regions.nodes(),
                regions.basePort() + REGION_PORT_STEP * regions.names().indexOf(name));
    }

    /** Creates the quorums that do not exist yet, and makes all regions trust each other's CAs. */
    static void createMissing(LocalRegions regions, PrintStream out) throws IOException {
        List<LinkFiles.Authorities> authorities = new ArrayList<>();
        for (String name : regions.names()) {
            Layout layout = Layout.of(regions, name);
            if (!QuorumFiles.exist(layout)) {
                QuorumFiles.checkUsable(layout);
                QuorumFiles.create(layout, name, nodeSpecs(regions, name), List.of());
                out.println("Created a new quorum of " + regions.nodes() + " in " + layout.directory());
                out.println(OffSiteReminder.created(layout));
                out.flush();
            }
            authorities.add(LinkFiles.Authorities.of(layout.directory()));
        }
        for (String name : regions.names()) {
            // Adds the CAs of the other regions to this region's trust files.
            new LinkFiles(Layout.of(regions, name)).link(authorities);
        }
        // Points the setup's top-level client.yaml at the first region.
        regions.pointAt(regions.names().getFirst());
    }

    /** Returns the directories of the regions that exist, by name, in creation order. */
    static Map<String, Layout> existingLayouts(LocalRegions regions) {
        Map<String, Layout> layouts = new LinkedHashMap<>();
        regions.names().forEach(name -> layouts.put(name, Layout.of(regions, name)));
        layouts.values().removeIf(layout -> !QuorumFiles.exist(layout));
        if (layouts.isEmpty()) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "no quorum in " + regions.directory() + ": the files of all its regions are missing",
                    "Move the directory aside, or specify another one with --data.");
        }
        return layouts;
    }
}
