package dev.funes.gateway.route;

import dev.funes.gateway.tap.TapAddress;
import java.util.Set;

/**
 * Where a message is routed to, each place once.
 *
 * @param queues the names of stored queues
 */
public record Targets(Set<String> queues, Set<TapAddress> taps) {
  public boolean isEmpty() {
    return queues.isEmpty() && taps.isEmpty();
  }
}
