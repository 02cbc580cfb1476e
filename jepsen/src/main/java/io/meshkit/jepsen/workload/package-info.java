/**
 * The workloads of fault tests. Each generates operations from a seed, and executes them through the SDK. They are
 * recorded in the history as {@link io.meshkit.jepsen.history} specifies, and checked separately afterwards.
 */
@NullMarked
package io.meshkit.jepsen.workload;

import org.jspecify.annotations.NullMarked;
