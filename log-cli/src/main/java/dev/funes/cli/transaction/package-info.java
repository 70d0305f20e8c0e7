/** {@code funes transaction}. */
@NullMarked
package dev.funes.cli.transaction;

import org.jspecify.annotations.NullMarked;
