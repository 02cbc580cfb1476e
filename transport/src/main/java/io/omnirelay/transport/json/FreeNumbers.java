package io.omnirelay.transport.json;

import java.math.BigDecimal;

/**
 * Parses the numbers in free-form JSON documents. The API stores them as doubles ({@code google.protobuf.Value}), so a
 * number that would lose digits, such as a long account number, is rejected instead of silently rounded.
 */
public final class FreeNumbers {
    /** This many significant digits identify any double. */
    private static final int DIGITS_MAX = 17;

    /** The longest exact form of a double has about 1,100 digits. Parsing a longer text takes quadratic time. */
    private static final int CHARS_MAX = 1_200;

    private FreeNumbers() {}

    /**
     * Parses a number in JSON syntax.
     *
     * @throws IllegalArgumentException if a double cannot represent it
     */
    public static double parse(String text) {
        if (text.length() > CHARS_MAX) {
            throw new IllegalArgumentException(
                    "has too many digits for a number; put it in quotes to store it as a string");
        }
        double number = Double.parseDouble(text);
        if (Double.isInfinite(number)) {
            throw new IllegalArgumentException("must be within the range of a double");
        }
        // Zero is checked first, because an extreme exponent could make BigDecimal exhaust the memory.
        boolean preserved = number == 0 || isPreserved(new BigDecimal(text), number);
        if (!preserved) {
            throw new IllegalArgumentException("would be rounded to "
                    + BigDecimal.valueOf(number).toPlainString() + "; put it in quotes to store it as a string");
        }
        return number;
    }

    /** Returns true if the double equals the value, or the value is a fraction of at most 17 significant digits. */
    private static boolean isPreserved(BigDecimal exactValue, double number) {
        BigDecimal strippedValue = exactValue.stripTrailingZeros();
        return strippedValue.compareTo(BigDecimal.valueOf(number)) == 0
                || strippedValue.compareTo(new BigDecimal(number)) == 0
                || (strippedValue.scale() > 0 && strippedValue.precision() <= DIGITS_MAX);
    }
}
