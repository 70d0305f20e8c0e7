/** The checks, which validate a recorded history against the guarantees. */
@NullMarked
package dev.funes.chaos.check;

import org.jspecify.annotations.NullMarked;
