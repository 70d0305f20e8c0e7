package dev.funes.client;

import dev.funes.proto.v1.DescribeTransactionResponse;
import java.util.List;

/**
 * A transaction with its participants, as returned by {@link TransactionAdmin#describe}. A complete
 * transaction has none. Topics and groups that the principal may not describe are omitted.
 * Immutable.
 */
public final class TransactionDetails {
  private final DescribeTransactionResponse message;

  TransactionDetails(DescribeTransactionResponse message) {
    this.message = message;
  }

  /** Returns the transactional id and the state. */
  public TransactionInfo info() {
    return new TransactionInfo(message.getTransaction());
  }

  /** Returns the partitions that the transaction writes to, sorted. */
  public List<TopicPartition> partitions() {
    return message.getTopicsList().stream()
        .flatMap(topic ->
            topic.getPartitionsList().stream()
                .map(partition -> new TopicPartition(topic.getTopic(), partition)))
        .toList();
  }

  /** Returns the consumer groups whose offsets are part of the transaction, sorted. */
  public List<String> groups() {
    return List.copyOf(message.getGroupsList());
  }

  /** Returns the queues whose acknowledgements are part of the transaction, sorted. */
  public List<String> queues() {
    return List.copyOf(message.getQueuesList());
  }

  @Override
  public String toString() {
    return "TransactionDetails[%s, %s, %s]".formatted(info(), partitions(), groups());
  }
}
