package io.meshkit.domain.policies;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;

/**
 * The pattern that an action policy requires a mutation's change ticket to match, such as {@code CHG-#}. Here,
 * {@code #} matches one or more digits, a {@code *} at the end matches anything or nothing, and every other character
 * matches itself.
 *
 * <p>The syntax is so limited that a match reads each character once: no pattern is slow on any ticket.
 *
 * @param text the pattern; an empty one matches any ticket
 */
record TicketPattern(String text) {
    static void check(String field, String text, Check check) {
        check.text(field, text, DomainLimits.CHANGE_TICKET_BYTES_MAX);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            // A # matches all consecutive digits, so a digit or another # after it could never match.
            char next = i + 1 < text.length() ? text.charAt(i + 1) : ' ';
            check.that(
                    c != '*' || i + 1 == text.length(),
                    () -> Errors.invalid(
                            field,
                            "* is not at the end of the ticket pattern " + Check.quote(text),
                            "Move the * to the end, or remove it."));
            check.that(
                    c != '#' || !(isDigit(next) || next == '#'),
                    () -> Errors.invalid(
                            field,
                            "# is followed by a digit or another # in the ticket pattern " + Check.quote(text),
                            "Use a single #, which matches a whole sequence of digits."));
        }
    }

    boolean matches(String ticket) {
        if (text.isEmpty()) {
            return true;
        }
        int position = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '*') {
                return true;
            }
            if (c == '#') {
                int digitsStart = position;
                while (position < ticket.length() && isDigit(ticket.charAt(position))) {
                    position++;
                }
                if (position == digitsStart) {
                    return false;
                }
            } else if (position == ticket.length() || ticket.charAt(position++) != c) {
                return false;
            }
        }
        return position == ticket.length();
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
