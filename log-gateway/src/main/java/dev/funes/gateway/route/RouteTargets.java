package dev.funes.gateway.route;

import dev.funes.broker.QueueLookup;
import dev.funes.cluster.Topic;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.Message;
import dev.funes.gateway.transientqueue.TransientQueueAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Where a message is routed to, each place once. Not thread-safe. */
public final class RouteTargets {
  /**
   * A message in the form that a subscriber's queue receives.
   *
   * @param fallback gets the message if the queue rejects it
   */
  public record Notified(
      String queue, Topic topic, Message message, Optional<SubscriberQueues.Target> fallback) {}

  /**
   * A target that gets no copy.
   *
   * @param queue counts the drop. For a target that is no stored queue, it is the internal queue of
   *     the exchange
   */
  public record Refusal(String queue, RoutingDropReason reason, RuntimeException cause) {}

  /**
   * The alternate of the sessions' exchange was followed, which is right only if no session
   * subscribes to one of the keys.
   *
   * @param otherwise routes the message without that alternate
   */
  public record Diversion(Topic topic, List<String> keys, Supplier<RouteTargets> otherwise) {}

  /**
   * What lets a stored record be routed repeatedly, until every target has it.
   *
   * @param servedTopics get no further copy. Routing adds those that it has written to
   * @param fullQueues have rejected an earlier record, which no later one may overtake. Thread-safe
   */
  public record Progress(Set<String> servedTopics, Set<String> fullQueues) {}

  private final List<Refusal> refusals = new ArrayList<>(0);
  private final Map<String, Topic> queues = LinkedHashMap.newLinkedHashMap(1);
  private final Set<TransientQueueAddress> transientQueues = new HashSet<>();
  private final List<Notified> notified = new ArrayList<>(0);
  private final Set<String> urlTopics = new HashSet<>();
  private final List<String> delayingTopics = new ArrayList<>(0);
  private final List<String> unbound = new ArrayList<>(0);
  private boolean reachesUrl;
  private boolean isOrdered;
  private boolean hasReaders;
  private boolean returnsToSessionTopic;
  private boolean omitsExchangeCopy;
  private boolean ignoresLengthLimits;
  private boolean isDue;
  private @Nullable String sessionTopic;
  private @Nullable Diversion diversion;
  private @Nullable Progress progress;
  private final String router;

  /**
   * @param router the internal queue of the message's exchange; empty for the default exchange
   */
  public RouteTargets(String router) {
    this.router = router;
  }

  /** Returns the target of a message that its queue must take even if it is full. */
  public static RouteTargets ofImport(String queue, Topic topic) {
    RouteTargets targets = new RouteTargets("");
    targets.queues.put(queue, topic);
    targets.ignoresLengthLimits = true;
    return targets;
  }

  public void ignoreLengthLimits() {
    ignoresLengthLimits = true;
  }

  public boolean ignoresLengthLimits() {
    return ignoresLengthLimits;
  }

  /** True if the message's delay has ended, so that its publisher can no longer get an error. */
  public boolean isDue() {
    return isDue;
  }

  public void markDue() {
    isDue = true;
  }

  /** Null unless the message is a record that can wait in the topic of its exchange. */
  public @Nullable Progress progress() {
    return progress;
  }

  public void setProgress(Progress ofRecord) {
    progress = ofRecord;
  }

  public String router() {
    return router;
  }

  /** Grows until the copies have been checked. */
  public List<Refusal> refusals() {
    return refusals;
  }

  /** True if a record is routed to the queue although its binding has been removed. */
  public boolean isUnbound(String queue) {
    return unbound.contains(queue);
  }

  void markUnbound(String queue) {
    unbound.add(queue);
  }

  public int storedCount() {
    return queues.size() + notified.size() + urlTopics.size() + delayingTopics.size();
  }

  /**
   * Throws LIMIT if there are too many stored queues. Exclusive ones do not count, because a policy
   * decides whether they are stored.
   */
  public void requireWithinLimit(QueueLookup lookup) {
    if (storedCount() > GatewayLimits.COPIES_MAX) {
      GatewayLimits.require(
          "the stored queues of a message", limitedCount(lookup), GatewayLimits.COPIES_MAX);
    }
  }

  /** The number of targets that count towards {@link GatewayLimits#COPIES_MAX}. */
  public long limitedCount(QueueLookup lookup) {
    return storedCount()
        - queues.keySet().stream()
            .map(lookup::byName)
            .filter(queue -> queue == null || DeclaredQueue.of(queue).owner().isPresent())
            .count();
  }

  /**
   * The stored queues that receive the message as it is, each with the topic that was authorized. A
   * queue may be re-created on another topic at any time.
   */
  public Map<String, Topic> queues() {
    return queues;
  }

  public Set<TransientQueueAddress> transientQueues() {
    return transientQueues;
  }

  public List<Notified> notified() {
    return notified;
  }

  /** The topics of the further exchanges whose URLs receive the message. Each needs a copy. */
  public Set<String> urlTopics() {
    return urlTopics;
  }

  /** The topics of the delayed exchanges that route the message further when it is due. */
  public List<String> delayingTopics() {
    return delayingTopics;
  }

  /** Removes all targets but the transient queues. */
  public void keepOnlyTransientQueues() {
    queues.clear();
    notified.clear();
    urlTopics.clear();
    delayingTopics.clear();
    refusals.clear();
    sessionTopic = null;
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
    return storedCount() == 0 && transientQueues.isEmpty() && !reachesUrl;
  }

  /** True if sessions read the exchange's topic, so that a message needs no binding. */
  public boolean hasReaders() {
    return hasReaders;
  }

  /** The topic that sessions read, if the message has reached its exchange through another one. */
  public @Nullable String sessionTopic() {
    return sessionTopic;
  }

  /** True if the message gets to the topic that sessions read. */
  public boolean reachesSessions() {
    return (hasReaders && !omitsExchangeCopy) || sessionTopic != null;
  }

  /** Keeps the message from the sessions, which have it already. */
  public void leaveOutSessions() {
    omitsExchangeCopy |= hasReaders;
    sessionTopic = null;
  }

  /** Keeps the message out of the topic of the exchange that it is published to. */
  public void omitExchangeCopy() {
    omitsExchangeCopy = true;
  }

  public boolean omitsExchangeCopy() {
    return omitsExchangeCopy;
  }

  public void setSessionTopic(String topic) {
    sessionTopic = topic;
  }

  /** Like {@link #setSessionTopic}, for a delayed message that has waited in that topic. */
  public void returnToSessionTopic(String topic) {
    sessionTopic = topic;
    returnsToSessionTopic = true;
  }

  public boolean returnsToSessionTopic() {
    return returnsToSessionTopic;
  }

  /** Null if the targets do not depend on the sessions. */
  public @Nullable Diversion diversion() {
    return diversion;
  }

  /** Returns the final targets, once it is known whether a session subscribes to the message. */
  public RouteTargets resolved(boolean subscribed) {
    if (diversion == null || !subscribed) {
      return this;
    }
    RouteTargets direct = diversion.otherwise().get();
    direct.isDue = isDue;
    direct.sessionTopic = sessionTopic;
    direct.returnsToSessionTopic = returnsToSessionTopic;
    return direct;
  }

  void setDiversion(Diversion followed) {
    diversion = followed;
  }

  void setHasReaders(boolean readers) {
    hasReaders = readers;
  }

  /** The number of routes so far whose authors lack a permission. */
  public long stoppedCount() {
    return refusals.isEmpty()
        ? 0
        : refusals.stream().filter(each -> each.reason() == RoutingDropReason.DENIED).count();
  }

  /** Counts a stored queue once, and only if no other route reaches it. */
  void removeRedundantRefusals() {
    if (!refusals.isEmpty()) {
      Set<String> seen = new HashSet<>(queues.keySet());
      notified.forEach(each -> seen.add(each.queue()));
      refusals.removeIf(
          each -> each.reason() == RoutingDropReason.DENIED && !seen.add(each.queue()));
    }
  }

  void addUrl() {
    reachesUrl = true;
  }

  void setOrdered(boolean ordered) {
    isOrdered = ordered;
  }
}
