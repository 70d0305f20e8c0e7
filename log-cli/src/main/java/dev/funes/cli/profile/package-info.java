/** The {@code funes profile} commands, which manage named connection settings. */
@NullMarked
package dev.funes.cli.profile;

import org.jspecify.annotations.NullMarked;
