package dev.funes.raft;

/**
 * A position in a Raft log.
 *
 * @param term the entry's term
 * @param index the entry's index, starting at 0; -1 is the position before the first entry
 */
public record TermIndexed(long term, long index) {

  /** Before the first entry: nothing applied, no checkpoint, nothing to purge. */
  public static final TermIndexed NONE = new TermIndexed(0, -1);

  public TermIndexed {
    if (term < 0 || index < -1) {
      throw new IllegalArgumentException(
          "invalid Raft log position: term " + term + ", index " + index);
    }
  }

  public boolean isNone() {
    return index < 0;
  }
}
