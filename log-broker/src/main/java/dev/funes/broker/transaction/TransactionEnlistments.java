package dev.funes.broker.transaction;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.PartitionId;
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
import java.util.stream.Stream;

/** Implements {@link TransactionEnlister}, and serves its calls on the coordinator. Thread-safe. */
final class TransactionEnlistments implements TransactionEnlister {
  private final CoordinatorNode node;
  private final LeaderCalls calls;
  private final TransactionTransitions transitions;

  TransactionEnlistments(
      CoordinatorNode node, LeaderCalls calls, TransactionTransitions transitions) {
    this.node = node;
    this.calls = calls;
    this.transitions = transitions;
  }

  @Override
  public List<CompletableFuture<Long>> enlist(
      TransactionalProducer producer, List<PartitionId> partitions, boolean adds) {
    List<Participant> all =
        partitions.stream().<Participant>map(Participant.Partition::new).toList();
    // An older coordinator would confirm them all, and record only the first.
    if (all.size() == 1 || node.view().featureLevel() < FeatureLevel.SHARED_ENLISTMENTS) {
      return all.stream().map(each -> enlistAll(producer, List.of(each), adds)).toList();
    }
    CompletableFuture<Long> shared = enlistAll(producer, all, adds);
    return all.stream()
        .map(
            each ->
                shared.exceptionallyCompose(
                    failure ->
                        mayConcernOnlySome(BrokerErrors.from(failure))
                            ? enlistAll(producer, List.of(each), adds)
                            : CompletableFuture.failedFuture(failure)))
        .toList();
  }

  @Override
  public CompletableFuture<Long> enlist(
      TransactionalProducer producer, String group, boolean adds) {
    return enlistAll(producer, List.of(new Participant.Group(group)), adds);
  }

  @Override
  public CompletableFuture<Long> enlistQueue(
      TransactionalProducer producer, long queueId, PartitionId partition) {
    return enlistAll(producer, List.of(new Participant.QueuePartition(queueId, partition)), true);
  }

  /** Serves the call of a participant on another node. */
  CompletableFuture<EnlistResponse> receive(EnlistRequest request) {
    String id = TransactionRequests.id(request.getTransactionalId());
    ProducerPair pair = TransactionRequests.pair("producer", request.getProducer());
    TransactionRequests.requireWithin(
        "more_participants", request.getMoreParticipantsCount(), PARTITIONS_MAX - 1);
    List<Participant> participants =
        Stream.concat(
                Stream.of(request.getParticipant()), request.getMoreParticipantsList().stream())
            .map(TransactionRequests::participant)
            .toList();
    return calls.here(
        calls.coordinating(id), group -> serve(group, id, pair, participants, request.getAdds()));
  }

  private CompletableFuture<Long> enlistAll(
      TransactionalProducer producer, List<Participant> participants, boolean adds) {
    return calls
        .ifSupported(
            () -> {
              String id = TransactionRequests.id(producer.transactionalId());
              ProducerEpoch caller =
                  TransactionMessages.producer(producer.producerId(), producer.epoch());
              ProducerPair pair = TransactionRequests.pair("producer", caller);
              return calls.anywhere(
                  calls.coordinating(id),
                  group -> serve(group, id, pair, participants, adds),
                  () ->
                      EnlistRequest.newBuilder()
                          .setTransactionalId(id)
                          .setProducer(caller)
                          .setParticipant(TransactionMessages.participant(participants.getFirst()))
                          .addAllMoreParticipants(
                              participants.stream()
                                  .skip(1)
                                  .map(TransactionMessages::participant)
                                  .toList())
                          .setAdds(adds)
                          .build(),
                  EnlistResponse.class);
            })
        .handle(
            (response, failure) -> {
              if (failure != null) {
                throw new BrokerException(forParticipant(BrokerErrors.from(failure)));
              }
              return response.getNumber();
            });
  }

  /** One partition was not added before, or only some fit into the transaction. */
  private static boolean mayConcernOnlySome(BrokerError error) {
    return error.code() == ErrorCode.INVALID_TRANSACTION_STATE
        || error.code() == ErrorCode.LIMIT_EXCEEDED;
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
      Group group, String id, ProducerPair producer, List<Participant> participants, boolean adds) {
    TransactionRows rows = group.rows();
    TransactionRecord record = rows.get(id);
    if (record != null && isEnlisted(rows, id, record, producer, participants)) {
      return CompletableFuture.completedFuture(response(record));
    }
    return adds
        ? transitions
            .add(group, id, producer, participants)
            .thenApply(TransactionEnlistments::response)
        : group.readBarrier().thenApply(_ -> verify(rows, id, producer, participants));
  }

  private static EnlistResponse verify(
      TransactionRows rows, String id, ProducerPair producer, List<Participant> participants) {
    TransactionRecord record = rows.get(id);
    if (record != null && isEnlisted(rows, id, record, producer, participants)) {
      return response(record);
    }
    Rejection rejection =
        record == null ? Rejection.UNKNOWN_ID : Rejection.ofCaller(record, producer);
    throw new BrokerException(
        rejection == null
            ? TransactionErrors.notAdded(id, participants.getFirst())
            : TransactionErrors.of(id, rejection));
  }

  private static boolean isEnlisted(
      TransactionRows rows,
      String id,
      TransactionRecord record,
      ProducerPair producer,
      List<Participant> participants) {
    return record.producer().equals(producer)
        && record.latest().isOpen()
        && participants.stream().allMatch(each -> rows.has(id, record.latest().number(), each));
  }

  private static EnlistResponse response(TransactionRecord record) {
    return EnlistResponse.newBuilder().setNumber(record.latest().number()).build();
  }
}
