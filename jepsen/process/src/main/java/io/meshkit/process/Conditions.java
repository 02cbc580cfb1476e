package io.meshkit.process;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;

/**
 * The network and the disk that a {@link Sandbox} emulates for all of its processes, as set by the options
 * {@code --rtt}, {@code --sync}, {@code --loss} and {@code --bandwidth} of the benchmarks and the fault tests.
 *
 * @param roundTrip the time added to each round trip, half of it in each direction
 * @param sync the time added to each fsync and fdatasync
 * @param lossPercent the share of packets that are dropped at random, in each direction
 * @param megabits the megabits per second to and from each listening port, or 0 for no limit
 */
public record Conditions(Duration roundTrip, Duration sync, double lossPercent, double megabits) {
    public static final Conditions NONE = new Conditions(Duration.ZERO, Duration.ZERO, 0, 0);

    /** The network device through which each delayed packet passes once. */
    public static final String DEVICE = "delay0";

    public static final String RTT_HELP = "Round-trip time between any two processes, clients included, such as 40ms."
            + " Like --sync, --loss and --bandwidth, it needs Linux, root, gcc and iproute2. Default: none.";
    public static final String SYNC_HELP = "Time added to each fsync and fdatasync, such as 20ms. Default: none.";
    public static final String LOSS_HELP =
            "Share of the packets that are dropped in each direction, such as 1%%. Default: none.";

    public static final String BANDWIDTH_HELP =
            "Bandwidth in each direction of each listening port, which its clients share, such as 10Mbit. Default: unlimited.";

    private static final int MEGABITS_MAX = 10_000;
    private static final int DELAY_MS_MAX = 1_000;
    private static final int LOSS_PERCENT_MAX = 20;

    /**
     * Parses the values of the options.
     *
     * @throws IllegalArgumentException with the option's name, if a value is malformed or out of range
     */
    public static Conditions parse(String rtt, String sync, String loss, String bandwidth) {
        return new Conditions(
                parseDelay("--rtt", rtt),
                parseDelay("--sync", sync),
                parseNumber("--loss", loss, "%", LOSS_PERCENT_MAX),
                parseNumber("--bandwidth", bandwidth, "Mbit", MEGABITS_MAX));
    }

    private static Duration parseDelay(String option, String text) {
        return Duration.ofNanos(Math.round(parseNumber(option, text, "ms", DELAY_MS_MAX) * 1e6));
    }

    /** Requires the unit, because 0.01 could mean one percent, and 1 could mean a second. */
    private static double parseNumber(String option, String text, String unit, int max) {
        if (text.matches("0|\\d+(\\.\\d{1,3})?" + unit)) {
            double value = Double.parseDouble(text.replace(unit, ""));
            if (value <= max) {
                return value;
            }
        }
        throw new IllegalArgumentException(option + ": '" + text + "' is not valid. Specify 0" + unit + " to " + max
                + unit + " with the unit, such as 0.5" + unit + " or 10" + unit + ".");
    }

    public boolean isNone() {
        return equals(NONE);
    }

    boolean affectsNetwork() {
        return roundTrip.isPositive() || lossPercent > 0 || megabits > 0;
    }

    public double roundTripMs() {
        return roundTrip.toNanos() / 1e6;
    }

    public double syncMs() {
        return sync.toNanos() / 1e6;
    }

    /** Returns the options that select these conditions. */
    public List<String> arguments() {
        return isNone()
                ? List.of()
                : List.of(
                        "--rtt=" + format(roundTripMs()) + "ms",
                        "--sync=" + format(syncMs()) + "ms",
                        "--loss=" + format(lossPercent) + "%",
                        "--bandwidth=" + format(megabits) + "Mbit");
    }

    /** Returns a phrase for reports. */
    public String describe() {
        return "round trip " + format(roundTripMs()) + " ms, " + format(syncMs()) + " ms added to each sync, "
                + format(lossPercent) + " % packet loss" + (megabits > 0 ? ", " + format(megabits) + " Mbit/s" : "");
    }

    private static String format(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}
