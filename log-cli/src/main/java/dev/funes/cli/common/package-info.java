/**
 * Code shared by all commands: connection options, tables and JSON output, errors, exit codes,
 * progress messages and Ctrl-C handling. Data goes to standard output and messages go to standard
 * error. Hints and progress are printed only when standard error is a terminal.
 */
@NullMarked
package dev.funes.cli.common;

import org.jspecify.annotations.NullMarked;
