/**
 * The console: the pages at {@code /console}, which show a mesh in a browser.
 *
 * <p>Only their files are here. What they show, they ask of the REST API with the credential of their viewer.
 */
@NullMarked
package io.meshkit.server.console;

import org.jspecify.annotations.NullMarked;
