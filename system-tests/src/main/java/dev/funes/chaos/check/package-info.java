/** The checks C0 to C13, which validate a recorded history against the guarantees. */
@NullMarked
package dev.funes.chaos.check;

import org.jspecify.annotations.NullMarked;
