/** The commands that copy topics with their offsets. */
@NullMarked
package dev.funes.cli.mirror;

import org.jspecify.annotations.NullMarked;
