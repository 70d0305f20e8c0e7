/**
 * The {@code funes offsets} commands. They show, commit, reset, export and import the committed
 * offsets of consumer groups, and give access to the offset history and bookmarks.
 */
@NullMarked
package dev.funes.cli.offsets;

import org.jspecify.annotations.NullMarked;
