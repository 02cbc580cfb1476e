/** Writes the reports of bench, jepsen, chaos and the probe agent: HTML pages, SVG charts and Markdown tables. */
@NullMarked
package io.meshkit.report;

import org.jspecify.annotations.NullMarked;
