package dev.funes.http.admin;

import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.TransactionAbortReason;
import dev.funes.proto.v1.TransactionSummary;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The responses of {@code transactions.yaml}. */
final class TransactionResponses {
  private TransactionResponses() {}

  record Page(int total, boolean truncated, List<Summary> transactions) {}

  record Summary(
      String transactionalId,
      String state,
      @Nullable String abortReason,
      long number,
      @Nullable Long startMillis,
      @Nullable Long openMillis,
      int timeoutMillis,
      long producerId,
      int producerEpoch,
      int coordinator) {
    static Summary of(TransactionSummary transaction) {
      TransactionAbortReason reason = transaction.getAbortReason();
      return new Summary(
          transaction.getTransactionalId(),
          ApiValues.name(transaction.getState()),
          ApiValues.when(
              reason != TransactionAbortReason.TRANSACTION_ABORT_REASON_UNSPECIFIED,
              ApiValues.name(reason)),
          transaction.getNumber(),
          ApiValues.nonZero(transaction.getStartTimeMillis()),
          ApiValues.when(
              TransactionRoutes.INCOMPLETE.contains(transaction.getState()),
              transaction.getOpenMillis()),
          transaction.getTimeoutMillis(),
          transaction.getProducer().getProducerId(),
          transaction.getProducer().getEpoch(),
          transaction.getCoordinatorId());
    }
  }

  record Details(
      Summary transaction, List<Topic> topics, List<String> groups, List<String> queues) {
    static Details of(DescribeTransactionResponse described) {
      return new Details(
          Summary.of(described.getTransaction()),
          described.getTopicsList().stream()
              .map(each -> new Topic(each.getTopic(), each.getPartitionsList()))
              .toList(),
          described.getGroupsList(),
          described.getQueuesList());
    }
  }

  record Topic(String topic, List<Integer> partitions) {}
}
