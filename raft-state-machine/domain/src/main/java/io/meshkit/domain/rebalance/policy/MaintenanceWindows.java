package io.meshkit.domain.rebalance.policy;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.MaintenanceWindow;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Validates and evaluates the maintenance windows of a rebalance policy: the weekly periods, in UTC, during which the
 * registry may create a plan to rebalance shards.
 */
public final class MaintenanceWindows {
    private static final Pattern TIME = Pattern.compile("([01][0-9]|2[0-3]):[0-5][0-9]");
    private static final List<String> DAYS = List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");
    private static final long MINUTE_MS = 60_000;
    private static final long DAY_MS = 86_400_000;

    private MaintenanceWindows() {}

    static void check(MaintenanceWindow window, String field, Check check) {
        for (String day : window.getDaysList()) {
            check.that(
                    DAYS.contains(day.toLowerCase(Locale.ROOT)),
                    () -> Errors.unknownValue(field + ".days", "day", day, DAYS));
        }
        check.that(
                        TIME.matcher(window.getStart()).matches(),
                        () -> Errors.invalid(
                                field + ".start",
                                "invalid start time " + Check.quote(window.getStart()) + " for a maintenance window",
                                "Use HH:MM in UTC, such as 02:30."))
                .duration(field + ".length", window.getLength(), MINUTE_MS, DAY_MS);
    }

    /** Returns the earliest time from now at which a window is open, Unix ms. With no windows, that is now. */
    public static long nextOpenMs(List<MaintenanceWindow> windows, long nowMs) {
        if (windows.isEmpty()) {
            return nowMs;
        }
        long earliestOpenMs = Long.MAX_VALUE;
        ZonedDateTime today = Instant.ofEpochMilli(nowMs).atZone(ZoneOffset.UTC);
        for (MaintenanceWindow window : windows) {
            LocalTime start = LocalTime.parse(window.getStart());
            // Check from yesterday, whose window may last into today, to the same day next week.
            for (int day = -1; day <= 7; day++) {
                ZonedDateTime openingTime = today.plusDays(day).with(start);
                long opensAtMs = openingTime.toInstant().toEpochMilli();
                if (opensOn(window, openingTime.getDayOfWeek()) && nowMs < opensAtMs + Times.ms(window.getLength())) {
                    earliestOpenMs = Math.min(earliestOpenMs, Math.max(nowMs, opensAtMs));
                }
            }
        }
        return earliestOpenMs;
    }

    private static boolean opensOn(MaintenanceWindow window, DayOfWeek day) {
        return window.getDaysCount() == 0
                || window.getDaysList().stream()
                        .anyMatch(dayName -> DAYS.indexOf(dayName.toLowerCase(Locale.ROOT)) == day.ordinal());
    }
}
