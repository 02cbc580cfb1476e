/** The commands for policies, approvals and quotas. */
@NullMarked
package io.omnirelay.cli.mesh.policies;

import org.jspecify.annotations.NullMarked;
