package dev.funes.client;

import dev.funes.record.Header;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record to send. The key and value arrays are not copied, so do not modify them until {@link
 * Producer#send} returns.
 *
 * @param topic the topic to write to
 * @param partition the partition, or null to let the producer choose it from the key
 * @param key the key, or null
 * @param value the value, or null
 * @param headers the headers, in order
 * @param timestampMillis the timestamp in epoch milliseconds, or {@link #NOW}
 */
@SuppressWarnings("ArrayRecordComponent") // A carrier; nobody compares producer records.
public record ProducerRecord(
    String topic,
    @Nullable Integer partition,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers,
    long timestampMillis) {
  /** The timestamp value that the producer replaces with the current time. */
  public static final long NOW = -1;

  /**
   * Creates a record.
   *
   * @throws IllegalArgumentException if the partition is negative, or the timestamp is less than -1
   */
  // Written out: javac drops the @Nullable of the components from a compact constructor.
  public ProducerRecord(
      String topic,
      @Nullable Integer partition,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      long timestampMillis) {
    if (partition != null && partition < 0) {
      throw new IllegalArgumentException("partition: " + partition + " is negative");
    }
    if (timestampMillis < NOW) {
      throw new IllegalArgumentException(
          "timestampMillis: " + timestampMillis + " is before 1970-01-01");
    }
    this.topic = topic;
    this.partition = partition;
    this.key = key;
    this.value = value;
    this.headers = List.copyOf(headers);
    this.timestampMillis = timestampMillis;
  }

  /** Creates a record with no explicit partition, no headers and the timestamp {@link #NOW}. */
  public static ProducerRecord of(String topic, byte @Nullable [] key, byte @Nullable [] value) {
    return new ProducerRecord(topic, null, key, value, List.of(), NOW);
  }
}
