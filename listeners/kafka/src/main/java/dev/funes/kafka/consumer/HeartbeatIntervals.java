package dev.funes.kafka.consumer;

import dev.funes.broker.group.coordinator.HeartbeatResult;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CommitPipeline;

/**
 * The shortest heartbeat intervals that a client tolerates. librdkafka uses the interval as the
 * heartbeat's timeout, and then closes the connection and fails the commits on it. Its wrappers
 * report many names, so every client but the Java one is assumed to do that.
 *
 * @param idleMillis for a member without partitions, which has no commits to lose
 */
record HeartbeatIntervals(int idleMillis, int ownerMillis) {
  private static final HeartbeatIntervals JAVA = new HeartbeatIntervals(0, 0);
  private static final HeartbeatIntervals OTHER = new HeartbeatIntervals(500, 2_000);

  /** Kafka's default interval. */
  private static final HeartbeatIntervals BEHIND_COMMITS = new HeartbeatIntervals(500, 5_000);

  /** Call it only from a handler method. */
  static HeartbeatIntervals of(KafkaRequest request) {
    if (request.context().connection().identity().software().startsWith("apache-kafka-java ")) {
      return JAVA;
    }
    return CommitPipeline.of(request).hadBacklog() ? BEHIND_COMMITS : OTHER;
  }

  int millis(HeartbeatResult.Accepted accepted) {
    return Math.max(
        accepted.intervalMillis(), accepted.ownsPartitions() ? ownerMillis : idleMillis);
  }
}
