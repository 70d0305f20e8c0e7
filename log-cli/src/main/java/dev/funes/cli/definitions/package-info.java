/** {@code funes export} and {@code funes apply}. */
@NullMarked
package dev.funes.cli.definitions;

import org.jspecify.annotations.NullMarked;
