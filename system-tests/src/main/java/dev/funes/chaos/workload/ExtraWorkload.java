package dev.funes.chaos.workload;

import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.List;

/** Clients that run beside a {@link Workload}. One thread calls the methods, in this order. */
public interface ExtraWorkload extends AutoCloseable {
  /** The topics that it writes. */
  List<String> topics();

  /** Waits until every client is working, so that the faults can begin. */
  void awaitStarted();

  /** Asks the writers to finish, and does not wait. */
  void stopWriting();

  /** Waits until the clients and the cluster have finished its work. */
  void settle();

  /** Makes its final reads, once all replicas have applied the same entries. */
  default void readAll(Duration timeout) {}

  /** Takes what {@code funes verify} found in a partition that is not the scenario's. */
  default void verified(int node, TopicPartition partition, long endOffset, String sha256) {}

  /** Does what remains once the nodes have stopped. */
  default void finish() {}

  @Override
  void close();
}
