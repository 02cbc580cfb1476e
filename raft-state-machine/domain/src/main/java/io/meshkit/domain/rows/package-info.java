/** The tables of the store, the encoding of their keys and rows, and staged writes. */
@NullMarked
package io.meshkit.domain.rows;

import org.jspecify.annotations.NullMarked;
