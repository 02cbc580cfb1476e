/** Service discovery: which peers a service name resolves to, and in which order they are called. */
@NullMarked
package io.meshkit.domain.services;

import org.jspecify.annotations.NullMarked;
