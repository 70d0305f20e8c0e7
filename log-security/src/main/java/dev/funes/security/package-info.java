/** Immutable values that describe who a client is and what it may do. */
@NullMarked
package dev.funes.security;

import org.jspecify.annotations.NullMarked;
