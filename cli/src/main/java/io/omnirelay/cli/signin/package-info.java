/**
 * Keeps the tokens of a person who has signed in, and refreshes them. The nodes speak OpenID Connect to the provider,
 * so the command line needs neither its address nor its CA.
 */
@NullMarked
package io.omnirelay.cli.signin;

import org.jspecify.annotations.NullMarked;
