package io.omnirelay.cli.output;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Determines the size of the terminal window, from the variables LINES and COLUMNS or by running {@code stty size}. The
 * default is 24 lines of 80 columns. Not thread-safe.
 */
public final class Window {
    private static final Size DEFAULT = new Size(24, 80);

    /** A window size in characters. */
    public record Size(int lines, int columns) {}

    private final Map<String, String> environment;
    private final Supplier<Optional<Size>> sizeSupplier;
    private Optional<Size> initialSize = Optional.empty();
    private boolean hasInitialSize;
    private boolean wasResized;

    Window(Map<String, String> environment) {
        this(environment, Window::querySttySize);
    }

    /** @param sizeSupplier returns the terminal's current size, or empty if it is unknown */
    public Window(Map<String, String> environment, Supplier<Optional<Size>> sizeSupplier) {
        this.environment = environment;
        this.sizeSupplier = sizeSupplier;
    }

    /**
     * Returns the current size. LINES and COLUMNS take precedence until a resize is detected, which makes them stale.
     */
    public Size size() {
        Optional<Size> currentSize = sizeSupplier.get();
        if (!hasInitialSize) {
            initialSize = currentSize;
            hasInitialSize = true;
        }
        wasResized |= !currentSize.equals(initialSize);
        Size size = currentSize.orElse(DEFAULT);
        int lines = positiveIntVariable("LINES");
        int columns = positiveIntVariable("COLUMNS");
        return wasResized ? size : new Size(lines > 0 ? lines : size.lines(), columns > 0 ? columns : size.columns());
    }

    /** Returns the width for output that is printed once, without tracking resizes. */
    int columns() {
        int columns = positiveIntVariable("COLUMNS");
        return columns > 0 ? columns : sizeSupplier.get().orElse(DEFAULT).columns();
    }

    private int positiveIntVariable(String variable) {
        String text = environment.getOrDefault(variable, "");
        return text.matches("[1-9][0-9]{0,4}") ? Integer.parseInt(text) : 0;
    }

    private static Optional<Size> querySttySize() {
        try {
            Process stty = new ProcessBuilder("stty", "size")
                    .redirectInput(Path.of("/dev/tty").toFile())
                    .start();
            String size = new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            if (stty.waitFor(1, TimeUnit.SECONDS) && size.matches("[1-9]\\d{0,4} [1-9]\\d{0,4}")) {
                String[] numbers = size.split(" ");
                return Optional.of(new Size(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1])));
            }
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}
