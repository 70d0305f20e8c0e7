package dev.funes.gateway.publish;

import dev.funes.cluster.Topic;
import java.util.concurrent.CompletableFuture;

/** The source of a sequence of records, such as one client. */
interface PublishSource {
  /** Selects the partition of the records without a key, which therefore keep their order. */
  int number();

  /** True if {@link #number} also selects the partition of the records with a key. */
  default boolean ignoresKeys() {
    return false;
  }

  /** Asks the sender to add no records until the future completes. Must not block. */
  void pauseUntil(CompletableFuture<Void> room);

  /** True if the length limits of the topic's queues no longer apply to this sender. */
  default boolean isAdmittedTo(Topic topic) {
    return false;
  }
}
