/**
 * One descriptor for each kind of record: its RPCs, its key, its options and its table. The commands that all kinds
 * share are built from them.
 */
@NullMarked
package io.omnirelay.cli.mesh.kinds;

import org.jspecify.annotations.NullMarked;
