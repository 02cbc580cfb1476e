/** The RPCs that read the audit history from the journal. */
@NullMarked
package io.meshkit.domain.audit;

import org.jspecify.annotations.NullMarked;
