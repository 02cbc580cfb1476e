/** The files of a local quorum: configuration, certificates, ports and locks. */
@NullMarked
package io.omnirelay.cli.quorum.files;

import org.jspecify.annotations.NullMarked;
