/** Sends plain HTTP requests to the nodes, for the console. All other calls use the SDK. */
@NullMarked
package io.omnirelay.cli.http;

import org.jspecify.annotations.NullMarked;
