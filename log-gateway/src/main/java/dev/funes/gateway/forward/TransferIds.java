package dev.funes.gateway.forward;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.QueueAttributes;
import dev.funes.proto.v1.DeadLetter;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.Receipt;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication ids with which a FIFO queue stores a message from another queue once, even if a
 * failure repeats the transfer. They are null for other queues, because ids take heap.
 */
final class TransferIds {
  private TransferIds() {}

  /** The time distinguishes the deaths of a record that was replayed. */
  static byte @Nullable [] ofDeadLetter(Queue target, long sourceId, DeadLetter letter) {
    QueuePosition position = letter.getPosition();
    return of(
        target,
        "dead:" + sourceId + ":" + letter.getDeadMillis(),
        position.getPartition(),
        position.getOffset());
  }

  static byte @Nullable [] ofMove(Queue target, String taskId, Receipt receipt) {
    return of(target, "move:" + taskId, receipt.getPartition(), receipt.getOffset());
  }

  private static byte @Nullable [] of(Queue target, String transfer, int partition, long offset) {
    return target.getSettings().getOrderedByKey()
            && target.getName().endsWith(QueueAttributes.FIFO_SUFFIX)
        ? (transfer + ":" + partition + ":" + offset).getBytes(UTF_8)
        : null;
  }
}
