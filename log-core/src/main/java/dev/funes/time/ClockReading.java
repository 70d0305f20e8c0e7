package dev.funes.time;

import org.jspecify.annotations.Nullable;

/**
 * What a node reports about its time, in microseconds since the Unix epoch.
 *
 * @param wallMicros its own wall clock
 * @param cluster null if it has not established cluster time
 */
public record ClockReading(long wallMicros, @Nullable TimeState cluster) {}
