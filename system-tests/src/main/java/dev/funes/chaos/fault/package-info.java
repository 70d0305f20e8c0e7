/** The faults that can be injected, and the evidence that each took effect. */
@NullMarked
package dev.funes.chaos.fault;

import org.jspecify.annotations.NullMarked;
