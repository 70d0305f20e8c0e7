/** Computes which records a change would delete, who has not read them, and what it would break. */
@NullMarked
package dev.funes.broker.impact;

import org.jspecify.annotations.NullMarked;
