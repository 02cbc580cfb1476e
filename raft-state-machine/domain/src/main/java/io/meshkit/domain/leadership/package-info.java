/**
 * Leader election for applications: the Campaign, Resign and DeleteLeadership RPCs, and the check of fencing tokens.
 * Each election has a name, called its scope.
 *
 * <p>The handlers are deterministic. A scope has at most one leader, candidates wait only while there is a leader, and
 * every elected leader gets a new fencing token.
 */
@NullMarked
package io.meshkit.domain.leadership;

import org.jspecify.annotations.NullMarked;
