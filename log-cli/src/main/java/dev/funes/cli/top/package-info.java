/** {@code funes top}. */
@NullMarked
package dev.funes.cli.top;

import org.jspecify.annotations.NullMarked;
