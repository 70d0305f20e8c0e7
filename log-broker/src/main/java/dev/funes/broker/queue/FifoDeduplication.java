package dev.funes.broker.queue;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Resets the deduplication of an SQS FIFO queue after a purge. */
final class FifoDeduplication {
  private FifoDeduplication() {}

  /** Makes a FIFO queue accept the messages that it has had again. Other queues stay unchanged. */
  static CompletableFuture<Void> reset(QueueDefinitions definitions, Queue queue) {
    if (!QueueAttributes.isFifo(queue)) {
      return completedFuture(null);
    }
    var request =
        AlterQueueRequest.newBuilder()
            .setName(queue.getName())
            .setQueueId(queue.getQueueId())
            .putAttributes(
                QueueAttributes.LAST_PURGE,
                "/" + Long.toHexString(UUID.randomUUID().getLeastSignificantBits()));
    return definitions
        .alter(request.build(), _ -> false, Author.getDefaultInstance())
        .handle((_, failure) -> {
          if (failure != null) {
            // Callers must not repeat the purge by themselves, because it would drop later
            // messages.
            throw new BrokerException(
                BrokerErrors.unknownOutcome(
                    "the queue was purged, but may still drop the same messages as duplicates: "
                        + BrokerErrors.from(failure).message()));
          }
          return null;
        });
  }
}
