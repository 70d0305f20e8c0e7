/** Deliberately broken builds of Funes, which show that the harness detects real bugs. */
@NullMarked
package dev.funes.chaos.knownbad;

import org.jspecify.annotations.NullMarked;
