package dev.funes.client;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one partition that the sender has not taken yet. The lock of {@link RecordBuffer}
 * guards it; other classes use it only as a handle.
 */
final class PendingBatches {
  final TopicPartition partition;
  final ArrayDeque<ProducerBatch> sealed = new ArrayDeque<>();
  @Nullable ProducerBatch open;
  boolean signalled; // queued for the sender

  PendingBatches(TopicPartition partition) {
    this.partition = partition;
  }

  /** Closes the open batch to further records. */
  void seal() {
    if (open != null) {
      sealed.add(open);
      open = null;
    }
  }
}
