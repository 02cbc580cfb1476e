/** The commands that issue, renew and revoke workload certificates. */
@NullMarked
package io.omnirelay.cli.mesh.certificates;

import org.jspecify.annotations.NullMarked;
