package dev.funes.broker.trace;

/** Offsets of one partition, from one up to but not including another. */
record Span(int partition, long from, long to) {
  static Span at(int partition, long offset) {
    return new Span(partition, offset, offset + 1);
  }

  long length() {
    return Math.max(0, to - from);
  }

  Span startingAt(long offset) {
    return new Span(partition, Math.max(from, offset), to);
  }

  Span before(long offset) {
    return new Span(partition, from, Math.min(to, offset));
  }
}
