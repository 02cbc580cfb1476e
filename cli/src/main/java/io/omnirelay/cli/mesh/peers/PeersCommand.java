package io.omnirelay.cli.mesh.peers;

import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.LabelPeerRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResumePeerRequest;
import io.meshkit.v1.UpdatePeerRequest;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Masks;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.ListOptions;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordFields;
import io.omnirelay.cli.mesh.Removals;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.ops.drain.FleetDrain;
import io.omnirelay.cli.ops.drain.FleetResume;
import io.omnirelay.cli.ops.drain.PeerDrain;
import io.omnirelay.cli.ops.plan.RecordClient;
import io.omnirelay.cli.output.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh peers}: manages peers, the registered instances of the user's services (not Raft members). A
 * peer may own shards, which are units of work.
 *
 * <p>Besides registering and listing peers, the command takes them out of service: a cordoned peer keeps its shards but
 * gets no new ones, draining moves its shards to other peers, and a quarantine removes its shards at once.
 */
@Manages(RecordGroup.PEERS)
@Command(
        name = "peers",
        description = "Manages peers: the registered instances of your services.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class PeersCommand {
    private static final String ID_HELP = "The peer's id.";
    private static final int INTERRUPTED_EXIT_CODE = 130;

    @ParentCommand
    MeshCommand mesh;

    @Command(description = "Lists peers in order of id.")
    int list(
            @Mixin ListOptions list,
            @Option(
                            names = "--leases",
                            description = "Also show the remaining time of each lease, as tracked by the leader.")
                    boolean showLeases) {
        if (list.watch.enabled && showLeases) {
            throw OptionValues.conflict("--leases", "--watch");
        }
        return showLeases ? PeerLeases.list(mesh, (ListPeersRequest) list.request(), list.flags) : list.run();
    }

    @Command(
            name = "create",
            description = {
                "Registers a peer.",
                "To keep a program registered only while it is healthy, use mesh run instead."
            })
    int register(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Mixin RecordFields fields,
            @Option(
                            names = "--lease-ttl",
                            paramLabel = "DURATION",
                            description = "Register with a lease of this TTL (1s to 24h), which must be kept alive."
                                    + " Default: no lease.")
                    @Nullable
                    String leaseTtl,
            @Option(
                            names = "--replace",
                            description = "Replace the description of a peer that exists, for example after it has"
                                    + " restarted at a new address.")
                    boolean replace,
            @Mixin MutationFlags flags) {
        RegisterPeerRequest.Builder request = RegisterPeerRequest.newBuilder()
                .setPeer(fields.setIn(Peer.newBuilder()).setId(id).build());
        if (leaseTtl != null) {
            request.setLeaseTtl(Texts.duration("--lease-ttl", leaseTtl));
        }
        return new PeerRegistration(mesh, request.build(), flags).run(replace);
    }

    @Command(
            description =
                    "Changes the specified fields of a peer, and keeps the others. Labels and endpoints are merged.")
    int update(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Mixin RecordFields fields,
            @Mixin Removals removals,
            @Mixin MutationFlags flags) {
        Peer peer = fields.setIn(Peer.newBuilder()).setId(id).build();
        Masks mask = fields.updateMask(peer).merge(removals.labelPaths());
        UpdatePeerRequest.Builder request = UpdatePeerRequest.newBuilder().setPeer(peer);
        try (Session session = mesh.session()) {
            MutationOptions options = flags.options();
            if (removals.changesEndpoints(peer.getEndpointsList())) {
                Peer current = (Peer) new RecordClient(session).fetch(RecordAdapters.PEER, peer);
                request.getPeerBuilder()
                        .clearEndpoints()
                        .addAllEndpoints(removals.mergeEndpoints(
                                current.getEndpointsList(), peer.getEndpointsList(), PeerEndpoint::getTransport));
                mask.add("endpoints");
                options = flags.optionsIfUnchanged(current.getMeta());
            }
            var method = PeerServiceGrpc.getUpdatePeerMethod();
            mask.build().ifPresent(request::setUpdateMask);
            request.addAllMergePaths(mask.mergePaths());
            mesh.printMutation(method, session.call(method, request.build(), options));
            ServiceRules.nameWarning(peer.getRole()).ifPresent(mesh.streams()::note);
        }
        return 0;
    }

    @Command(description = "Sets labels (key=value) and removes them (key-).")
    int label(
            @Parameters(index = "0", paramLabel = "ID", description = ID_HELP) String id,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "KEY=VALUE|KEY-", description = "Changes.")
                    List<String> changes,
            @Mixin MutationFlags flags) {
        LabelPeerRequest.Builder request = LabelPeerRequest.newBuilder().setId(id);
        List<String> labelsToRemove = new ArrayList<>();
        for (String change : changes) {
            int equalsIndex = change.indexOf('=');
            if (equalsIndex > 0) {
                request.putSet(change.substring(0, equalsIndex), change.substring(equalsIndex + 1));
            } else if (change.length() > 1 && change.endsWith("-")) {
                labelsToRemove.add(change.substring(0, change.length() - 1));
            } else {
                throw OptionValues.invalid("label", change, "key=value to set a label, or key- to remove one");
            }
        }
        return mesh.mutate(
                PeerServiceGrpc.getLabelPeerMethod(),
                request.addAllRemove(labelsToRemove).build(),
                flags);
    }

    @Command(
            description = {
                "Stops sending calls to a peer, moves its shards to other peers, and waits until it has none.",
                "With --selector, drains several peers, optionally in batches for a rolling upgrade."
            },
            footer = {
                "",
                "The drain continues if this command exits. The command waits up to --timeout, or else until",
                "there is no progress for 5 minutes. To cancel a drain: omnirelay mesh peers resume ID."
            })
    int drain(
            @Parameters(arity = "0..1", paramLabel = "ID", description = ID_HELP) @Nullable String id,
            @Option(names = "--complete", description = "Only mark the drain as finished.") boolean complete,
            @Option(names = "--no-wait", description = "Start the drain without waiting for it.") boolean noWait,
            @Mixin BulkDrainFlags bulkDrain,
            @Mixin MutationFlags flags) {
        bulkDrain.validate(id, flags, mesh.streams());
        if (bulkDrain.selector != null) {
            if (complete) {
                throw OptionValues.conflict("--complete", "--selector");
            }
            return drainSelected(bulkDrain.selector, bulkDrain.plan(), !noWait, flags);
        }
        String peer = Texts.orEmpty(id);
        return complete
                ? mesh.mutate(
                        PeerServiceGrpc.getDrainPeerMethod(),
                        DrainPeerRequest.newBuilder()
                                .setId(peer)
                                .setComplete(true)
                                .build(),
                        flags,
                        "drain",
                        peer)
                : drain(peer, noWait, flags);
    }

    private int drainSelected(String selector, FleetDrain.Plan plan, boolean wait, MutationFlags flags) {
        Streams streams = mesh.streams();
        try (Session session = mesh.session()) {
            FleetDrain drain = new FleetDrain(
                    session, plan, flags.options(), streams, mesh.global().timeout());
            List<String> peers = drain.select(selector);
            confirmSelected("drain", selector, peers, flags);
            if (flags.dryRun) {
                drain.dryRun(peers);
                return 0;
            }
            Optional<List<Peer>> drainedPeers = drain.run(peers, wait);
            drainedPeers.ifPresent(this::print);
            return drainedPeers.isPresent() ? 0 : FleetDrain.EXIT_INTERRUPTED;
        }
    }

    private void confirmSelected(String verb, String selector, List<String> ids, MutationFlags flags) {
        BulkChange.noteIfNone(ids.size(), "peers to " + verb + " among those that match " + selector, mesh.streams());
        if (!ids.isEmpty()) {
            BulkChange.announce(BulkChange.count(ids.size(), "peer") + ": " + String.join(", ", ids), mesh.streams());
            flags.confirm(verb, selector, mesh.streams());
        }
    }

    private void print(List<Peer> peers) {
        mesh.print(
                ListPeersResponse.newBuilder().addAllPeers(peers).build(),
                () -> RecordGroup.PEERS.table().print(peers, mesh.streams()));
    }

    private int drain(String id, boolean noWait, MutationFlags flags) {
        Streams streams = mesh.streams();
        flags.confirm("drain", id, streams);
        try (Session session = mesh.session()) {
            Poller poller = new Poller(streams, mesh.global().timeout());
            PeerDrain drain = new PeerDrain(session, poller);
            PeerMutationResponse response = drain.begin(id, "", flags.options());
            // hands_over means that the registry itself moves the peer's shards, so there is something to wait for.
            if (response.getPeer().getHandsOver() && !noWait && !flags.changesNothing()) {
                Runnable stopWaiting = () -> {
                    poller.stop();
                    streams.err()
                            .println("The drain of " + id + " continues. To cancel it: omnirelay mesh peers resume "
                                    + id);
                };
                try (Interrupt interrupt = new Interrupt(stopWaiting, streams, INTERRUPTED_EXIT_CODE)) {
                    if (!drain.await(List.of(id))) {
                        return INTERRUPTED_EXIT_CODE;
                    }
                    response = response.toBuilder().setPeer(drain.get(id)).build();
                } catch (RegistryException e) {
                    streams.note("peer " + id + " was taken out of service, but the wait for its drain failed");
                    throw e;
                }
            }
            mesh.printMutation(PeerServiceGrpc.getDrainPeerMethod(), response);
        }
        return 0;
    }

    @Command(description = "Ends the drain of a peer. It returns to service, unless it was cordoned before.")
    int resume(
            @Parameters(arity = "0..1", paramLabel = "ID", description = ID_HELP) @Nullable String id,
            @Option(
                            names = {"-l", "--selector"},
                            paramLabel = "SELECTOR",
                            description =
                                    "Resume the peers that a drain with this selector took out of service. Quarantined"
                                            + " peers are skipped.")
                    @Nullable
                    String selector,
            @Option(
                            names = "--force",
                            description = "With --selector: also resume the peers that were drained in another way.")
                    boolean force,
            @Mixin MutationFlags flags) {
        BulkDrainFlags.requireIdOrSelector(id, selector, flags);
        if (selector == null) {
            return mesh.mutate(
                    PeerServiceGrpc.getResumePeerMethod(),
                    ResumePeerRequest.newBuilder().setId(Texts.orEmpty(id)).build(),
                    flags);
        }
        try (Session session = mesh.session()) {
            List<Peer> drained = FleetResume.select(session, selector, force, mesh.streams());
            List<String> ids = drained.stream().map(Peer::getId).toList();
            confirmSelected("resume", selector, ids, flags);
            List<Peer> peers = FleetResume.run(session, drained, flags.options());
            if (!flags.dryRun) {
                print(peers);
            } else if (!ids.isEmpty()) {
                mesh.textOut().println("dry run, would resume " + String.join(", ", ids));
            }
        }
        return 0;
    }
}
