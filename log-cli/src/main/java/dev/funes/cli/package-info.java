/**
 * The {@code funes} command line: the entry point, the root command and error reporting. Each
 * command is one class in a subpackage. To keep startup fast, this package loads only the command
 * that was invoked. It also holds the build steps that create the JVM startup caches and unpack the
 * native libraries.
 */
@NullMarked
package dev.funes.cli;

import org.jspecify.annotations.NullMarked;
