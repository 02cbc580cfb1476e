/**
 * Parses config documents as Spring Boot does. The server checks their syntax with it, and the SDK reads their values.
 * It also has the identity by which a release selects an instance. This package is not public API.
 */
@NullMarked
package io.omnirelay.internal.config;

import org.jspecify.annotations.NullMarked;
