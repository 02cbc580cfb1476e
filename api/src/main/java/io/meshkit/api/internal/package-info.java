/** Pure helpers that the modules share. They are not part of the public API. */
@NullMarked
package io.meshkit.api.internal;

import org.jspecify.annotations.NullMarked;
