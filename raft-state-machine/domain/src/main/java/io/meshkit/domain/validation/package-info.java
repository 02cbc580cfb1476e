/** Validates requests against the rules and limits, and builds the errors. */
@NullMarked
package io.meshkit.domain.validation;

import org.jspecify.annotations.NullMarked;
