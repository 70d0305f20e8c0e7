/**
 * Parses and formats human-readable numbers, sizes and durations. This package depends only on the
 * JDK.
 */
@NullMarked
package dev.funes.units;

import org.jspecify.annotations.NullMarked;
