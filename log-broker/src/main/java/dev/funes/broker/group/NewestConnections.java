package dev.funes.broker.group;

import java.util.LinkedHashMap;
import java.util.UUID;

/**
 * Remembers the newest connection on which each recent client has committed offsets. A connection
 * is identified by the {@link System#nanoTime} at which it was opened. Not thread-safe.
 */
final class NewestConnections {
  private final int clientsMax;
  private final LinkedHashMap<UUID, Long> openedNanos = new LinkedHashMap<>();

  /** The newest of the connections that were evicted. */
  private long forgottenNanos;

  NewestConnections(int clientsMax, long nowNanos) {
    this.clientsMax = clientsMax;
    this.forgottenNanos = nowNanos;
  }

  /** True if the client is known to have committed on a newer connection. */
  boolean isReplaced(UUID client, long opened) {
    Long newest = openedNanos.get(client);
    return newest != null && opened - newest < 0;
  }

  /** True if a newer connection of some client has been evicted. */
  boolean mayHaveForgotten(long opened) {
    return opened - forgottenNanos < 0;
  }

  /** Records a commit on a connection that is not {@linkplain #isReplaced replaced}. */
  void put(UUID client, long opened) {
    openedNanos.putLast(client, opened);
    if (openedNanos.size() > clientsMax) {
      long evicted = openedNanos.pollFirstEntry().getValue();
      if (evicted - forgottenNanos > 0) {
        forgottenNanos = evicted;
      }
    }
  }
}
