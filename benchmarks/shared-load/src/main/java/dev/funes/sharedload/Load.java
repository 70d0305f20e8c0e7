package dev.funes.sharedload;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One measurement, as the harness requests it.
 *
 * @param tls a file of client properties; null for plaintext
 * @param events a file with one JSON event on each line
 * @param flush whether Kafka's topics get {@code flush.messages=1}
 * @param amqpPort a loopback port, used only by {@link Neighbor#QUEUE}
 * @param rampSeconds how long the load runs before it is measured; at least 2 apply
 * @param startedFile is created when the ramp starts
 * @param syncAtEnd whether all data reaches the disk before the topic is deleted
 * @param clientSettings apply to every client of the load
 */
record Load(
    String servers,
    @Nullable String tls,
    List<Long> nodePids,
    String events,
    int partitions,
    int amqpPort,
    boolean flush,
    int seconds,
    int rampSeconds,
    @Nullable String startedFile,
    boolean syncAtEnd,
    Map<String, String> clientSettings,
    Kind kind,
    Traffic traffic,
    Neighbor neighbor) {

  /** What the main application does. For all but a stream, the producers are its clients. */
  enum Kind {
    STREAM,
    SEND,
    TRANSACTION,
    COMMIT,
    SHARE
  }

  /**
   * What the producers of one topic send.
   *
   * @param recordBytes of random values; 0 for the events
   * @param batchBytes 0 for the client's default
   * @param recordsPerSecond of all producers together; 0 for as many as possible
   */
  record Traffic(
      int producers,
      int recordBytes,
      int batchBytes,
      boolean keyed,
      long recordsPerSecond,
      String compression) {}

  /** The other application in the cluster. */
  enum Neighbor {
    NONE,
    SMALL,
    QUEUE,
    REPLAY
  }
}
