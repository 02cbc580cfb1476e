/** What a changed endpoint costs with many xDS clients. */
@NullMarked
package io.meshkit.bench.run.xds;

import org.jspecify.annotations.NullMarked;
