package dev.funes.broker.topology;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.PartitionTransaction;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.data.DataGroup;
import dev.funes.transaction.PartitionSlot;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Reads the open transactions of a partition that this node leads. Thread-safe. */
final class PartitionTransactions {
  private final Routing routing;

  PartitionTransactions(Routing routing) {
    this.routing = routing;
  }

  CompletableFuture<List<PartitionTransaction>> of(NamedPartition named) {
    return routing
        .topics()
        .find(named.topic(), 0, named.partition())
        .thenCompose(topic -> read(TopicResolver.partition(topic, named.partition())));
  }

  private CompletableFuture<List<PartitionTransaction>> read(PartitionId partition) {
    RaftGroupId raftGroup = routing.topics().raftGroup(partition);
    NodeId leader = routing.leaders().of(raftGroup);
    DataGroup data = routing.replica().dataGroup(raftGroup);
    if (data == null || leader == null || !routing.leaders().isSelf(leader)) {
      throw new BrokerException(BrokerErrors.notLeader(routing.replica().placement(), leader));
    }
    return routing.barriers().read(raftGroup).thenApply(_ -> openIn(data, partition));
  }

  /** A partition that has left or has not arrived has no slots here, whatever is open. */
  private static List<PartitionTransaction> openIn(DataGroup data, PartitionId partition) {
    boolean wasClosed = data.moves().isClosed(partition);
    List<PartitionSlot.Open> slots = data.openSlots(partition);
    if (wasClosed || data.moves().isClosed(partition)) {
      throw new BrokerException(BrokerErrors.PARTITION_MOVING);
    }
    return slots.stream().map(PartitionTransactions::described).toList();
  }

  private static PartitionTransaction described(PartitionSlot.Open slot) {
    return new PartitionTransaction(
        slot.producerId(),
        slot.epoch(),
        slot.hasRecords() ? OptionalLong.of(slot.firstOffset()) : OptionalLong.empty(),
        slot.openedMillis());
  }
}
