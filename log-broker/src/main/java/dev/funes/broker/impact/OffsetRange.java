package dev.funes.broker.impact;

/** The offsets of a partition from one up to, but not including, another. */
record OffsetRange(String topic, int partition, long from, long to) {
  OffsetRange startingAt(long offset) {
    return new OffsetRange(topic, partition, Math.max(from, offset), to);
  }

  boolean isEmpty() {
    return from >= to;
  }
}
