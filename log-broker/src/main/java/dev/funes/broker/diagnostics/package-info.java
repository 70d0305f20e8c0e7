/** Explains lag and unavailability. */
@NullMarked
package dev.funes.broker.diagnostics;

import org.jspecify.annotations.NullMarked;
