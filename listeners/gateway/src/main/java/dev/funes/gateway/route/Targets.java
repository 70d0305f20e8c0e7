package dev.funes.gateway.route;

import dev.funes.gateway.Message;
import dev.funes.gateway.tap.TapAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Where a message is routed to, each place once. Not thread-safe. */
public final class Targets {
  /** A message in the form that a subscriber's queue receives. */
  public record Notified(String queue, Message message) {}

  private final Set<String> queues = LinkedHashSet.newLinkedHashSet(1);
  private final Set<TapAddress> taps = new HashSet<>();
  private final List<Notified> notified = new ArrayList<>(0);
  private boolean reachesUrl;
  private boolean isOrdered;

  /** The names of the stored queues that receive the message as it is. */
  public Set<String> queues() {
    return queues;
  }

  public Set<TapAddress> taps() {
    return taps;
  }

  public List<Notified> notified() {
    return notified;
  }

  /** True if a URL receives the message, from the exchange's topic. */
  public boolean reachesUrl() {
    return reachesUrl;
  }

  /** True if the copies are made only after the exchange's topic has stored the message. */
  public boolean isOrdered() {
    return isOrdered;
  }

  public boolean isEmpty() {
    return queues.isEmpty() && taps.isEmpty() && notified.isEmpty() && !reachesUrl;
  }

  void addUrl() {
    reachesUrl = true;
  }

  void setOrdered(boolean ordered) {
    isOrdered = ordered;
  }
}
