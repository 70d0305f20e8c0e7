package dev.funes.broker.transaction;

import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.TransactionAbortReason;
import dev.funes.proto.v1.TransactionParticipant;
import dev.funes.proto.v1.TransactionState;
import dev.funes.proto.v1.TransactionSummary;
import dev.funes.transaction.Participant;
import dev.funes.transaction.Transaction;
import dev.funes.transaction.TransactionRecord;

/** Converts stored values to protobuf messages. */
final class TransactionMessages {
  private TransactionMessages() {}

  static ProducerEpoch producer(long producerId, short epoch) {
    return ProducerEpoch.newBuilder().setProducerId(producerId).setEpoch(epoch).build();
  }

  static ProducerEpoch producer(TransactionRecord record) {
    return producer(record.producer().producerId(), record.producer().epoch());
  }

  static TransactionParticipant participant(Participant participant) {
    TransactionParticipant.Builder message = TransactionParticipant.newBuilder();
    switch (participant) {
      case Participant.Partition(var id) ->
          message.setTopicId(id.topicId()).setPartition(id.partition());
      case Participant.QueuePartition(long queueId, var id) ->
          message.setQueueId(queueId).setTopicId(id.topicId()).setPartition(id.partition());
      case Participant.Group(String name) -> message.setGroup(name);
    }
    return message.build();
  }

  static TransactionSummary summary(
      String id, TransactionRecord record, NodeId coordinator, long nowMillis) {
    Transaction latest = record.latest();
    return TransactionSummary.newBuilder()
        .setTransactionalId(id)
        .setState(state(latest))
        .setProducer(producer(record))
        .setNumber(latest.number())
        .setTimeoutMillis(record.timeoutMillis())
        .setStartTimeMillis(latest.startMillis())
        .setOpenMillis(latest.isActive() ? Math.max(0, nowMillis - latest.startMillis()) : 0)
        .setCoordinatorId(coordinator.value())
        .setAbortReason(reason(latest.result()))
        .build();
  }

  private static TransactionState state(Transaction transaction) {
    boolean aborted = transaction.isAborted();
    return switch (transaction.status()) {
      case EMPTY -> TransactionState.TRANSACTION_STATE_EMPTY;
      case OPEN -> TransactionState.TRANSACTION_STATE_OPEN;
      case ENDING ->
          aborted
              ? TransactionState.TRANSACTION_STATE_ABORTING
              : TransactionState.TRANSACTION_STATE_COMMITTING;
      case COMPLETE ->
          aborted
              ? TransactionState.TRANSACTION_STATE_ABORTED
              : TransactionState.TRANSACTION_STATE_COMMITTED;
    };
  }

  private static TransactionAbortReason reason(Transaction.Result result) {
    return switch (result) {
      case UNDECIDED, COMMITTED -> TransactionAbortReason.TRANSACTION_ABORT_REASON_UNSPECIFIED;
      case ABORTED -> TransactionAbortReason.TRANSACTION_ABORT_REASON_PRODUCER;
      case TIMED_OUT -> TransactionAbortReason.TRANSACTION_ABORT_REASON_TIMEOUT;
      case ABORTED_BY_OPERATOR -> TransactionAbortReason.TRANSACTION_ABORT_REASON_OPERATOR;
      case FENCED -> TransactionAbortReason.TRANSACTION_ABORT_REASON_FENCED;
    };
  }
}
