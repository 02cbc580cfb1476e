/** The file formats of import and export, and of config documents. */
@NullMarked
package io.omnirelay.cli.file;

import org.jspecify.annotations.NullMarked;
