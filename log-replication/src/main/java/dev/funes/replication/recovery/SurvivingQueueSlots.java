package dev.funes.replication.recovery;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.command.Command;
import dev.funes.transaction.Participant;
import dev.funes.transaction.QueueSlot;
import dev.funes.transaction.TransactionEnd;
import java.util.function.BiConsumer;

/** Reads and closes the transaction slots of the queues in a recovered Raft group. */
record SurvivingQueueSlots(QueueSlotRows format) {
  void forEach(
      SurvivingGroup group,
      ClusterView view,
      Catalog catalog,
      BiConsumer<Participant, QueueSlot> visitor) {
    for (CatalogEntry queue : catalog.scan(CatalogKind.QUEUE, "")) {
      Topic topic = view.topic(queue.topicId());
      for (int i = 0; topic != null && i < topic.partitionCount(); i++) {
        var participant = new Participant.QueuePartition(queue.id(), topic.partition(i));
        if (participant.raftGroup(view.placement()).equals(group.id())) {
          format.read(rows(group), participant).forEach(slot -> visitor.accept(participant, slot));
        }
      }
    }
  }

  Command close(SurvivingGroup group, Participant.QueuePartition queue, TransactionEnd end) {
    return format.write(rows(group), queue, QueueSlot.closed(end, group.lastMillis()));
  }

  private static OwnedRows rows(SurvivingGroup group) {
    return new OwnedRows(group.state().keyed().rows());
  }
}
