/**
 * Parsing and formatting for the command line: log positions, times, sizes, and record input and
 * output. Records stay bytes unless a format needs text, and JSON output can be read back without
 * loss.
 */
@NullMarked
package dev.funes.cli.format;

import org.jspecify.annotations.NullMarked;
