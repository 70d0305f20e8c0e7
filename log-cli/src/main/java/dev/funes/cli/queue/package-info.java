/** {@code funes queue} and {@code funes exchange}. */
@NullMarked
package dev.funes.cli.queue;

import org.jspecify.annotations.NullMarked;
