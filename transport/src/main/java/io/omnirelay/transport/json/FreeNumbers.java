package io.omnirelay.transport.json;

import java.math.BigDecimal;

/**
 * Numbers of free JSON documents. The contract keeps them as doubles, so one that a double would change is refused instead:
 * nobody looks for the last digits of an account number that is almost right.
 */
public final class FreeNumbers {
    /** As many digits say exactly which double is meant. */
    private static final int DIGITS_MAX = 17;

    /** The longest exact form of a double has about 1,100 digits. Parsing a longer text takes quadratic time. */
    private static final int CHARS_MAX = 1_200;

    private FreeNumbers() {}

    /**
     * @param text by the grammar of JSON
     * @throws IllegalArgumentException if the number cannot be kept, saying what it must be
     */
    public static double parse(String text) {
        if (text.length() > CHARS_MAX) {
            throw new IllegalArgumentException("has too many digits for a number: give it as text, in quotes");
        }
        double number = Double.parseDouble(text);
        if (Double.isInfinite(number)) {
            throw new IllegalArgumentException("must be within the range of a double");
        }
        // Of exponents beyond a double's there would be more digits than memory.
        boolean kept = number == 0 || isKept(new BigDecimal(text), number);
        if (!kept) {
            throw new IllegalArgumentException(
                    "would become " + BigDecimal.valueOf(number).toPlainString() + ": give it as text, in quotes");
        }
        return number;
    }

    private static boolean isKept(BigDecimal given, double number) {
        BigDecimal plain = given.stripTrailingZeros();
        return plain.compareTo(BigDecimal.valueOf(number)) == 0
                || plain.compareTo(new BigDecimal(number)) == 0
                || (plain.scale() > 0 && plain.precision() <= DIGITS_MAX);
    }
}
