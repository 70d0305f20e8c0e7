/** The fault-injection harness {@code funes-chaos}: its entry point and exit codes. */
@NullMarked
package dev.funes.chaos;

import org.jspecify.annotations.NullMarked;
