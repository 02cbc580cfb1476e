/**
 * The RPCs on config documents, which are named text files or JSON objects: put, patch, delete and version history.
 *
 * <p>The handlers are deterministic, so every replica reaches the same result.
 */
@NullMarked
package io.meshkit.domain.config;

import org.jspecify.annotations.NullMarked;
