/** Tests of input parsing and output formatting. */
@NullMarked
package dev.funes.cli.format;

import org.jspecify.annotations.NullMarked;
