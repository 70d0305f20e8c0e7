/** {@code funes backup} and {@code funes restore}. */
@NullMarked
package dev.funes.cli.backup;

import org.jspecify.annotations.NullMarked;
