/**
 * How the annotations of an RPC map HTTP to its request: {@code google.api.http} for method, path, query and body,
 * {@code meshkit.v1.header} for headers. The binding that serves calls and the OpenAPI document both ask here, so that
 * the document says what is served.
 *
 * <p>Knows no message type but the well-known ones. Everything here is immutable.
 */
@NullMarked
package io.omnirelay.transport.transcoding;

import org.jspecify.annotations.NullMarked;
