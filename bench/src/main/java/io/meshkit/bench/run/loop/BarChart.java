package io.meshkit.bench.run.loop;

import io.meshkit.report.Svg;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Draws the throughput of one workload as an SVG bar chart for the benchmark report. There is a group of bars for each
 * load, with a bar for each system.
 */
final class BarChart {

    private static final int WIDTH = 860;
    private static final int HEIGHT = 240;
    private static final int MARGIN_LEFT = 10;
    private static final int MARGIN_TOP = 30;
    private static final int MARGIN_BOTTOM = 34;
    private static final double GROUP_GAP_FRACTION = 0.18;

    private BarChart() {}

    /** Draws the chart for the summaries, which must all belong to one workload. */
    static Svg draw(List<CellSummary> summaries) {
        Map<String, Integer> seriesIndexBySystem = new LinkedHashMap<>();
        Map<String, List<CellSummary>> groups = new LinkedHashMap<>();
        double maxRate = 0;
        for (CellSummary summary : summaries) {
            seriesIndexBySystem.putIfAbsent(summary.system(), seriesIndexBySystem.size());
            groups.computeIfAbsent(summary.cell().loadHeading(), load -> new ArrayList<>())
                    .add(summary);
            maxRate = Math.max(maxRate, Double.isFinite(summary.perSecond()) ? summary.perSecond() : 0);
        }
        Svg svg = new Svg(WIDTH, HEIGHT, "operations per second");
        svg.legend(MARGIN_LEFT, 4, List.copyOf(seriesIndexBySystem.keySet()));
        double groupWidth = (double) (WIDTH - 2 * MARGIN_LEFT) / Math.max(1, groups.size());
        int group = 0;
        for (Map.Entry<String, List<CellSummary>> groupEntry : groups.entrySet()) {
            double x = MARGIN_LEFT + group++ * groupWidth;
            double barWidth = groupWidth * (1 - GROUP_GAP_FRACTION) / Math.max(1, seriesIndexBySystem.size());
            for (CellSummary summary : groupEntry.getValue()) {
                int seriesIndex = seriesIndexBySystem.getOrDefault(summary.system(), 0);
                drawBar(
                        svg,
                        x + groupWidth * GROUP_GAP_FRACTION / 2 + seriesIndex * barWidth,
                        barWidth,
                        summary.perSecond(),
                        maxRate,
                        seriesIndex);
            }
            svg.text(x + groupWidth / 2, HEIGHT - 10, "middle", groupEntry.getKey());
        }
        return svg;
    }

    private static void drawBar(Svg svg, double x, double width, double value, double maxRate, int seriesIndex) {
        double finiteValue = Double.isFinite(value) ? value : 0;
        // The tallest bar leaves 14 pixels above it for its label.
        double height = maxRate > 0 ? finiteValue / maxRate * (HEIGHT - MARGIN_TOP - MARGIN_BOTTOM - 14) : 0;
        double y = HEIGHT - MARGIN_BOTTOM - height;
        svg.bar(x, y, Math.max(1, width - 2), height, seriesIndex);
        svg.text(x + width / 2 - 1, y - 4, "middle", String.format(Locale.ROOT, "%,.0f", finiteValue));
    }
}
