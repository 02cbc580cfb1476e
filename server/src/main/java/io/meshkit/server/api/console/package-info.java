/**
 * The web console at {@code /console}. This package serves only its static files; the pages load their data from the
 * REST API with the viewer's credential.
 */
@NullMarked
package io.meshkit.server.api.console;

import org.jspecify.annotations.NullMarked;
