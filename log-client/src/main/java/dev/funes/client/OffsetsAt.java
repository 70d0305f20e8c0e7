package dev.funes.client;

/** A point in a consumer group's offset history, for {@link Admin#committedOffsetsAt}. */
public sealed interface OffsetsAt {
  /** The offsets at a time, given in epoch milliseconds. */
  record Time(long millis) implements OffsetsAt {}

  /** The offsets after a history entry. For those before the oldest entry, use its id minus 1. */
  record Entry(long id) implements OffsetsAt {}

  /** The offsets saved in a bookmark. */
  record Bookmark(String name) implements OffsetsAt {}
}
