package dev.funes.client;

import java.util.Collection;

/**
 * Receives changes to the partition assignment of a subscribed consumer.
 *
 * <p>The methods run on the consumer's thread, within {@link Consumer#poll}, {@link
 * Consumer#unsubscribe} or {@link Consumer#close}, and their exceptions propagate from that call.
 * They may use the consumer, but must not poll.
 */
public interface RebalanceListener {
  /**
   * Called before the first records of newly assigned partitions are returned. Call {@link
   * Consumer#seek} here to start somewhere other than the committed offset.
   */
  default void onAssigned(Consumer consumer, Collection<TopicPartition> partitions) {}

  /**
   * Called before partitions are released to other members. Their offsets can still be committed
   * here. With {@link Delivery#AT_LEAST_ONCE}, the consumer has already attempted that commit.
   */
  default void onRevoked(Consumer consumer, Collection<TopicPartition> partitions) {}

  /**
   * Called when partitions were taken away without an orderly release, for example after the
   * session expired. Other members may already be reading them, and their offsets cannot be
   * committed. The next owner resumes at the last committed offsets.
   */
  default void onLost(Consumer consumer, Collection<TopicPartition> partitions) {}
}
