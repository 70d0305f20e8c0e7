package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * The offset that a {@link LogPosition} resolved to.
 *
 * @param offset the offset
 * @param timestampMillis for {@link LogPosition.Timestamp} and {@link LogPosition.At}, the
 *     timestamp of the record at that offset; null if there is no such record
 */
public record ListedOffset(long offset, @Nullable Long timestampMillis) {}
