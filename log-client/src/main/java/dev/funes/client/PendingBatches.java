package dev.funes.client;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one partition that the sender has not taken yet. The lock of the {@link
 * RecordBuffer} guards it; to others it is a name.
 */
final class PendingBatches {
  final TopicPartition partition;
  final ArrayDeque<ProducerBatch> sealed = new ArrayDeque<>();
  @Nullable ProducerBatch open;
  boolean signalled; // among those that the sender has to look at

  PendingBatches(TopicPartition partition) {
    this.partition = partition;
  }

  /** The open batch takes no more records. */
  void seal() {
    if (open != null) {
      sealed.add(open);
      open = null;
    }
  }
}
