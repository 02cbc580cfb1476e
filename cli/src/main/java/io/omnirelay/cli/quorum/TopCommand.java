package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.output.Screen;
import io.omnirelay.cli.output.Streams;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code omnirelay top}: a terminal dashboard of the registry's servers. It samples their status periodically and
 * redraws the screen, or prints it once if the output is not a terminal.
 */
@Command(
        name = "top",
        description = {
            "Shows the state of the quorum on one screen, until Ctrl-C.",
            "If the output is not a terminal, the state is printed once."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:A majority is ready.", "3:The credential may not read the status.", "9:No majority is ready."
        })
@IgnoredOptions({"--consistency", "--node", "--json", "--output"})
public final class TopCommand implements Callable<Integer> {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);
    private static final int UNLIMITED_WIDTH = Integer.MAX_VALUE;

    @Mixin
    GlobalOptions global = new GlobalOptions();

    @Option(names = "--every", paramLabel = "TIME", description = "Refresh interval. Default: 1s.")
    String every = "1s";

    private final Streams streams;

    public TopCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() throws InterruptedException {
        Duration interval = OptionValues.duration("--every", every);
        QuorumCommand quorum = new QuorumCommand(streams);
        quorum.global = global;
        try (Session session = quorum.session();
                MemberPoll poll = new MemberPoll(session.client(), session::connect, List.of())) {
            Duration timeout = global.settings(POLL_TIMEOUT).deadline();
            TopSample sample = TopSample.take(poll, session.client(), timeout);
            if (!streams.canRedraw()) {
                TopView.ofFirstSample(sample)
                        .renderLines(streams, UNLIMITED_WIDTH)
                        .forEach(streams.out()::println);
                return sample.view().ready() ? 0 : ErrorCode.NO_QUORUM.exitCode();
            }
            Screen screen = new Screen(streams, streams.window());
            TopSample previousSample = null;
            CountDownLatch stopped = new CountDownLatch(1);
            try (Interrupt interrupt = new Interrupt(stopped::countDown, streams, ExitCode.OK)) {
                do {
                    var unused = screen.pollResize();
                    screen.draw(new TopView(sample, previousSample)
                            .renderLines(streams, screen.size().columns()));
                    previousSample = sample;
                    sample = TopSample.take(poll, session.client(), timeout);
                } while (!stopped.await(interval.toMillis(), TimeUnit.MILLISECONDS)
                        && !streams.out().checkError());
                streams.out().println();
            }
            return 0;
        }
    }
}
