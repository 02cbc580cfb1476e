/**
 * The list of all kinds of records. It depends on the package of every kind, so those packages and the kernel cannot
 * import it, and are given a {@link io.meshkit.domain.kernel.KindCatalog} instead.
 */
@NullMarked
package io.meshkit.domain.catalog;

import org.jspecify.annotations.NullMarked;
