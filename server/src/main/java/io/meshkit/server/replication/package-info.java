/**
 * This node's side of replication between regions. It reads the others as any client does; what follows from their
 * answers is decided in {@link io.meshkit.domain.replication} (ADR-0031).
 */
@NullMarked
package io.meshkit.server.replication;

import org.jspecify.annotations.NullMarked;
