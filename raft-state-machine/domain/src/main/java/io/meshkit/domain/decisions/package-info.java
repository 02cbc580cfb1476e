/**
 * Keeps a file that is applied to the registry from undoing what people have decided since it was written. The state
 * machine calls it for every mutation that says that it comes from a file.
 */
@NullMarked
package io.meshkit.domain.decisions;

import org.jspecify.annotations.NullMarked;
