package dev.funes.broker;

import java.util.List;

/**
 * Whether a node can serve clients.
 *
 * @param reasons why it cannot; empty if it can. They name no topic, group or user
 */
public record Readiness(List<String> reasons) {
  public Readiness {
    reasons = List.copyOf(reasons);
  }

  public boolean isReady() {
    return reasons.isEmpty();
  }
}
