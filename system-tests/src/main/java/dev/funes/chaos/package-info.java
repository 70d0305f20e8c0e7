/** The entry point of the fault-injection harness {@code funes-chaos}. */
@NullMarked
package dev.funes.chaos;

import org.jspecify.annotations.NullMarked;
