package dev.funes.chaos.workload;

import java.util.List;
import java.util.function.Supplier;

/**
 * Chooses the node of a client whose protocol does not find leaders. After an error or a timeout,
 * the client moves to the next node. Not thread-safe.
 */
final class NodeRotation {
  /** As for the Kafka clients. With a longer one, C12 would measure the timeout itself. */
  static final int TIMEOUT_MILLIS = 3_000;

  static final int CONNECT_MILLIS = 2_000;
  static final long RETRY_MILLIS = 300;

  private final Supplier<List<String>> addresses;
  private int turn;

  NodeRotation(Supplier<List<String>> addresses, int first) {
    this.addresses = addresses;
    this.turn = first;
  }

  /** Returns a {@code host:port}. */
  String next() {
    List<String> all = addresses.get();
    return all.get(turn++ % all.size());
  }
}
