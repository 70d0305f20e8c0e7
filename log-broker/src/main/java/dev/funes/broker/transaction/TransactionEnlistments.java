package dev.funes.broker.transaction;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.EnlistRequest;
import dev.funes.proto.v1.EnlistResponse;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.replication.command.TransactionOutcome.Rejection;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.TransactionRecord;
import dev.funes.transaction.TransactionRows;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Implements {@link TransactionEnlister}, and serves its calls on the coordinator. Thread-safe. */
final class TransactionEnlistments implements TransactionEnlister {
  private final LeaderCalls calls;

  private final TransactionTransitions transitions;

  TransactionEnlistments(LeaderCalls calls, TransactionTransitions transitions) {
    this.calls = calls;

    this.transitions = transitions;
  }

  @Override
  public CompletableFuture<Long> enlist(
      TransactionalProducer producer, PartitionId partition, boolean adds) {
    return enlist(producer, new Participant.Partition(partition), adds);
  }

  @Override
  public CompletableFuture<Long> enlist(
      TransactionalProducer producer, String group, boolean adds) {
    return enlist(producer, new Participant.Group(group), adds);
  }

  @Override
  public CompletableFuture<Long> enlistQueue(
      TransactionalProducer producer, long queueId, PartitionId partition) {
    return enlist(producer, new Participant.QueuePartition(queueId, partition), true);
  }

  /** Serves the call of a participant on another node. */
  CompletableFuture<EnlistResponse> receive(EnlistRequest request) {
    String id = TransactionRequests.id(request.getTransactionalId());
    ProducerPair pair = TransactionRequests.pair("producer", request.getProducer());
    Participant participant = TransactionRequests.participant(request.getParticipant());
    return calls.here(
        calls.coordinating(id), group -> serve(group, id, pair, participant, request.getAdds()));
  }

  private CompletableFuture<Long> enlist(
      TransactionalProducer producer, Participant participant, boolean adds) {
    return Futures.call(
            () -> {
              String id = TransactionRequests.id(producer.transactionalId());
              ProducerEpoch caller =
                  TransactionMessages.producer(producer.producerId(), producer.epoch());
              ProducerPair pair = TransactionRequests.pair("producer", caller);
              return calls.anywhere(
                  calls.coordinating(id),
                  group -> serve(group, id, pair, participant, adds),
                  () ->
                      EnlistRequest.newBuilder()
                          .setTransactionalId(id)
                          .setProducer(caller)
                          .setParticipant(TransactionMessages.participant(participant))
                          .setAdds(adds)
                          .build(),
                  EnlistResponse.class);
            })
        .handle((response, failure) -> {
          if (failure != null) {
            throw new BrokerException(forParticipant(BrokerErrors.from(failure)));
          }
          return response.getNumber();
        });
  }

  /** The participant has written nothing, and the coordinator's leader is not its own. */
  private static BrokerError forParticipant(BrokerError error) {
    return switch (error.code()) {
      case NOT_LEADER, UNAVAILABLE, UNKNOWN_OUTCOME ->
          BrokerErrors.retry(
              "the transaction coordinator is not available", TransactionErrors.RETRY_MILLIS);
      default -> error;
    };
  }

  /**
   * A stale confirmation is safe, because the participant gets the decision of that transaction and
   * never reopens its slot. A rejection may be fatal to the client, so it needs current state.
   */
  private CompletableFuture<EnlistResponse> serve(
      Group group, String id, ProducerPair producer, Participant participant, boolean adds) {
    TransactionRows rows = group.rows();
    TransactionRecord record = rows.get(id);
    if (record != null && isEnlisted(rows, id, record, producer, participant)) {
      return CompletableFuture.completedFuture(response(record));
    }
    return adds
        ? transitions
            .add(group, id, producer, List.of(participant))
            .thenApply(TransactionEnlistments::response)
        : group.readBarrier().thenApply(_ -> verify(rows, id, producer, participant));
  }

  private static EnlistResponse verify(
      TransactionRows rows, String id, ProducerPair producer, Participant participant) {
    TransactionRecord record = rows.get(id);
    if (record != null && isEnlisted(rows, id, record, producer, participant)) {
      return response(record);
    }
    Rejection rejection =
        record == null ? Rejection.UNKNOWN_ID : Rejection.ofCaller(record, producer);
    throw new BrokerException(
        rejection == null
            ? TransactionErrors.notAdded(id, participant)
            : TransactionErrors.of(id, rejection));
  }

  private static boolean isEnlisted(
      TransactionRows rows,
      String id,
      TransactionRecord record,
      ProducerPair producer,
      Participant participant) {
    return record.producer().equals(producer)
        && record.latest().isOpen()
        && rows.has(id, record.latest().number(), participant);
  }

  private static EnlistResponse response(TransactionRecord record) {
    return EnlistResponse.newBuilder().setNumber(record.latest().number()).build();
  }
}
