/**
 * {@code funes consume}: reads records and prints them. With a consumer group, offsets are
 * committed only after the output is flushed, so a crash can repeat records but never skips one.
 */
@NullMarked
package dev.funes.cli.consume;

import org.jspecify.annotations.NullMarked;
