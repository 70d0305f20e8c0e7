/** Tests of what all commands share. */
@NullMarked
package dev.funes.cli.common;

import org.jspecify.annotations.NullMarked;
