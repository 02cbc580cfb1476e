package io.meshkit.bench.run.loop;

import com.google.gson.JsonObject;
import io.meshkit.process.Conditions;
import java.util.Locale;

/**
 * The emulated network and disk of a benchmark, for its reports. The measured sync time is reported with the disk.
 *
 * @param measuredRoundTripMs the median round trip before the first measurement
 */
public record MeasuredConditions(Conditions configured, double measuredRoundTripMs) {
    String describe() {
        return String.format(
                Locale.ROOT,
                "Conditions: %s. Measured round trip: %.2f ms.",
                configured.describe(),
                measuredRoundTripMs);
    }

    JsonObject toJson() {
        JsonObject json = new JsonObject();
        json.addProperty("rttMs", configured.roundTripMs());
        json.addProperty("syncMs", configured.syncMs());
        json.addProperty("lossPercent", configured.lossPercent());
        json.addProperty("megabitsPerSecond", configured.megabits());
        json.addProperty("measuredRttMs", measuredRoundTripMs);
        return json;
    }
}
