package dev.funes.replication.recovery;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.RowCommand;
import dev.funes.transaction.Participant;
import dev.funes.transaction.QueueSlot;
import dev.funes.transaction.TransactionEnd;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Reads and closes the transaction slots of queues. A queue acts on a closed slot when it is
 * loaded.
 */
final class SurvivingQueueSlots {
  private SurvivingQueueSlots() {}

  static void forEach(
      SurvivingGroup group,
      ClusterView view,
      Catalog catalog,
      BiConsumer<Participant, QueueSlot> visitor) {
    OwnedRows rows = new OwnedRows(group.state().keyed().rows());
    for (CatalogEntry queue : catalog.scan(CatalogKind.QUEUE, "")) {
      Topic topic = view.topic(queue.topicId());
      for (int i = 0; topic != null && i < topic.partitionCount(); i++) {
        var participant = new Participant.QueuePartition(queue.id(), topic.partition(i));
        if (participant.raftGroup(view.placement()).equals(group.id())) {
          rows.scanRange(
              queue.id(),
              QueueSlot.key(i, 0),
              QueueSlot.key(i, Long.MAX_VALUE),
              (key, value) -> {
                visitor.accept(participant, QueueSlot.decode(key, value));
                return true;
              });
        }
      }
    }
  }

  static Command close(SurvivingGroup group, Participant.QueuePartition queue, TransactionEnd end) {
    var row =
        new RowCommand.Row(
            QueueSlot.key(queue.id().partition(), end.producerId()),
            QueueSlot.closed(end, group.lastMillis()).encode());
    long version = new OwnedRows(group.state().keyed().rows()).version(queue.queueId());
    return new RowCommand.ChangeRows(queue.queueId(), version, List.of(row), List.of());
  }
}
