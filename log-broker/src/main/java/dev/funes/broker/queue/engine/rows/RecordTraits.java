package dev.funes.broker.queue.engine.rows;

/**
 * What a queue stores about a record's content, so that it can order and measure the record without
 * reading it again.
 *
 * @param level the priority level; 0 in a queue without priorities
 * @param valueBytes the size of the value; 0 if the queue had no limit in bytes when it last read
 *     the record
 */
public record RecordTraits(int level, int valueBytes) {
  public static final int LEVELS = 256;
  public static final RecordTraits NONE = new RecordTraits(0, 0);

  public static RecordTraits of(int level, int valueBytes) {
    return level == 0 && valueBytes == 0 ? NONE : new RecordTraits(level, valueBytes);
  }
}
