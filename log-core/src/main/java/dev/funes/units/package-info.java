/** Numbers, sizes and durations as people write them. Depends on the JDK only. */
@NullMarked
package dev.funes.units;

import org.jspecify.annotations.NullMarked;
