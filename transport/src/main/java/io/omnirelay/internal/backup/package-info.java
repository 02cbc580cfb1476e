/**
 * Writes backup files. A node uses it to stream a backup, and the command line to make one of a quorum at feature level
 * 7. This package is not public API.
 */
@NullMarked
package io.omnirelay.internal.backup;

import org.jspecify.annotations.NullMarked;
