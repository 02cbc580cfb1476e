/**
 * Limits the storage used by outcomes, the responses that are stored to answer retried mutations: long rejections
 * are shortened, and each principal has a quota (docs/adr/state-machine.md). Active from feature level 4 on.
 */
@NullMarked
package io.meshkit.domain.outcomes;

import org.jspecify.annotations.NullMarked;
