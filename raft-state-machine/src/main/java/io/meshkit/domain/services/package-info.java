/** Services: which peers a name stands for, and in which order they are called. */
@NullMarked
package io.meshkit.domain.services;

import org.jspecify.annotations.NullMarked;
