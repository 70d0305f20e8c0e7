package dev.funes.gateway.commit;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.broker.log.SlotOpener;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.StageSettlementsRequest;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.GroupCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.transaction.Participant;
import dev.funes.transaction.PartitionSlot;
import dev.funes.transaction.TransactionEnd;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Takes the writes of transactions from one node to their leaders, in the order that the broker
 * does.
 */
final class SimulatedParticipants {
  static final String CONSUMER_GROUP = "workers";

  private final SimulatedCluster cluster;
  private final SimulatedNode node;
  private SlotOpener opener;

  SimulatedParticipants(SimulatedCluster cluster, SimulatedNode node) {
    this.cluster = cluster;
    this.node = node;
  }

  CompletableFuture<Long> append(AppendRequest request) {
    PartitionId partition = SimulatedCluster.TOPIC.partition(request.partition());
    return onLeader(
        cluster.groupOf(partition).id,
        (leader, group) -> leader.appendHere(group, partition, request));
  }

  private CompletableFuture<Long> appendHere(
      SimulatedRaftGroup.Replica group, PartitionId partition, AppendRequest request) {
    RecordBatch batch = RecordBatch.at(request.batch().get(), 0);
    var producer =
        new TransactionalProducer(
            request.transaction().transactionalId(), batch.producerId(), batch.producerEpoch());
    PartitionSlot.Open slot = group.state.slots().open(partition, batch.producerId());
    if (opener == null) {
      opener = new SlotOpener(enlister(), node);
    }
    CompletableFuture<?> ready =
        slot != null && slot.epoch() == batch.producerEpoch()
            ? CompletableFuture.completedFuture(null)
            : opener.open(partition, producer, true, group::propose);
    return ready
        .thenCompose(_ -> group.propose(new Command.Append(partition, request.batch().get())))
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Appended appended) {
            return appended.baseOffset();
          }
          throw rejection(outcome);
        });
  }

  /** Stages an offset for a partition that no other transaction uses. */
  CompletableFuture<Void> stageOffset(TransactionalProducer producer, int partition) {
    var offset = new GroupOffset(2, partition, new CommittedOffset(1, -1, "", 0));
    var commit = new GroupCommand.CommitOffsets(CONSUMER_GROUP, "", -1, List.of(offset));
    return onLeader(
        node.placement().raftGroupOfConsumerGroup(CONSUMER_GROUP),
        (leader, group) ->
            leader
                .enlister()
                .enlist(producer, CONSUMER_GROUP, true)
                .thenCompose(number ->
                    group.propose(
                        new GroupCommand.StageOffsets(
                            commit, producer.producerId(), producer.epoch(), number, false)))
                .thenAccept(this::requireDone));
  }

  CompletableFuture<SettleResponse> stageSettlement(StageSettlementsRequest request) {
    Receipt receipt = request.getSettlements(0).getReceipt();
    PartitionId partition = SimulatedCluster.TOPIC.partition(receipt.getPartition());
    long producerId = request.getProducer().getProducerId();
    var producer =
        new TransactionalProducer(
            request.getTransactionalId(), producerId, (short) request.getProducer().getEpoch());
    return enlister()
        .enlistQueue(producer, SimulatedQueue.ID, partition)
        .thenCompose(number ->
            onLeader(
                cluster.groupOf(partition).id,
                (_, group) ->
                    group.change(() ->
                        cluster.queue.stage(partition, producerId, number, receipt.getOffset()))))
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.NoOpenSlot) {
            return SettleResponse.Result.LEASE_LOST;
          }
          requireDone(outcome);
          return SettleResponse.Result.SETTLED;
        })
        .thenApply(result -> SettleResponse.newBuilder().addResults(result).build());
  }

  CompletableFuture<?> closeQueueSlot(
      RaftGroupId raftGroup, Participant.QueuePartition queue, TransactionEnd end) {
    return node.group(raftGroup)
        .change(() -> cluster.queue.close(queue.id(), end))
        .thenAccept(this::requireDone);
  }

  private TransactionEnlister enlister() {
    return node.coordinator.enlister();
  }

  private <T> CompletableFuture<T> onLeader(
      RaftGroupId id,
      BiFunction<SimulatedParticipants, SimulatedRaftGroup.Replica, CompletableFuture<T>> write) {
    Function<SimulatedNode, CompletableFuture<T>> here =
        leader ->
            leader.route(id, true, () -> write.apply(leader.participants, leader.group(id)), null);
    return Futures.call(() ->
        node.route(
            id,
            false,
            () -> here.apply(node),
            leader -> cluster.call(node, leader, 5_000, BrokerErrors::unknownOutcome, here)));
  }

  private void requireDone(Outcome outcome) {
    if (!(outcome instanceof Outcome.Done)) {
      throw rejection(outcome);
    }
  }

  private BrokerException rejection(Outcome outcome) {
    return new BrokerException(
        outcome instanceof Outcome.NoOpenSlot || outcome instanceof Outcome.Fenced
            ? BrokerErrors.retry("the slot is not open", 10)
            : OutcomeMapping.error(node.placement(), "", outcome));
  }
}
