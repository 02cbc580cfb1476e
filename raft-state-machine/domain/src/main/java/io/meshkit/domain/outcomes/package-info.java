/**
 * Limits the storage used by outcomes, the responses that are stored to answer retried mutations: long rejections
 * are shortened, and each principal has a quota (ADR-0039). Active from feature level 4 on.
 */
@NullMarked
package io.meshkit.domain.outcomes;

import org.jspecify.annotations.NullMarked;
