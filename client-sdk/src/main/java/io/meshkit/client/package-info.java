/**
 * The client SDK. Its entry point is {@link io.meshkit.client.MeshKitClient}, which can call any RPC with retries,
 * leader routing and paging. Typed façades such as {@code PeersApi} are thin wrappers around it, and each blocking
 * method has an asynchronous form, such as {@code getAsync}. Tests can subclass the client or a façade and override the
 * methods that they need.
 *
 * <p>A mutation keeps its request id across all attempts, a rejection is never retried, and a call never outlasts its
 * deadline.
 *
 * <p>This package is the whole public API. The {@code internal} packages are not exported, and may change in any
 * release. They use this package's value types and interfaces, but never its entry points, and have no cycle among
 * themselves.
 */
@NullMarked
package io.meshkit.client;

import org.jspecify.annotations.NullMarked;
