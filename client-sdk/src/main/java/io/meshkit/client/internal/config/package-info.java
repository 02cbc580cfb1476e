/** Parses config documents and binds them to the application's classes. */
@NullMarked
package io.meshkit.client.internal.config;

import org.jspecify.annotations.NullMarked;
