/**
 * {@code funes replay}: reads a range of records in a deterministic order and prints them, copies
 * them to a topic or passes them to a shell command. It can also rewind a consumer group to the
 * start of the range.
 */
@NullMarked
package dev.funes.cli.replay;

import org.jspecify.annotations.NullMarked;
