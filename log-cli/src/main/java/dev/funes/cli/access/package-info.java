/** {@code funes user}, {@code funes acl} and {@code funes quota}. */
@NullMarked
package dev.funes.cli.access;

import org.jspecify.annotations.NullMarked;
