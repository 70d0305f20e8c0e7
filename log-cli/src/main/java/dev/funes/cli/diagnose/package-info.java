/** {@code funes explain} and {@code funes doctor}. */
@NullMarked
package dev.funes.cli.diagnose;

import org.jspecify.annotations.NullMarked;
