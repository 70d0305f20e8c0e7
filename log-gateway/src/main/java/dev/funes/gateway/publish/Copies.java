package dev.funes.gateway.publish;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.gateway.route.Drop;
import dev.funes.gateway.route.Targets;
import dev.funes.gateway.tap.Inbox;
import dev.funes.gateway.tap.TapAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The copies of one message, from which those that a topic rejects are removed. One thread at a
 * time may use it.
 */
final class Copies {
  private final Targets targets;
  private final Acceptance acceptance;
  private final List<Copy> copies = new ArrayList<>(2);
  private final Map<String, List<String>> queuesByTopic = HashMap.newHashMap(1);
  private @Nullable Copy ofExchange;
  private @Nullable RuntimeException exchangeRejection;

  Copies(Targets targets, Acceptance acceptance) {
    this.targets = targets;
    this.acceptance = acceptance;
  }

  /** Returns a single copy, which its topic must accept. */
  static Copies only(Topic topic, Outgoing record) {
    Copies only = new Copies(new Targets(""), Acceptance.ALL);
    only.copies.add(new Copy(topic, record, record.bytes()));
    return only;
  }

  /** Queues that read the same topic share one copy. */
  void addForQueue(String queue, Topic topic, Outgoing record, long bytes) {
    if (!ResourceNames.isReserved(topic.name())) {
      List<String> queues = queuesByTopic.computeIfAbsent(topic.name(), _ -> new ArrayList<>(1));
      if (queues.isEmpty()) {
        copies.add(new Copy(topic, record, bytes));
      }
      queues.add(queue);
    }
  }

  /** Call it last. */
  void addForExchange(Copy copy) {
    ofExchange = copy;
    copies.add(copy);
  }

  void addForTaps(Outgoing record, Set<TapAddress> taps, ClusterView view) {
    Map<Integer, List<String>> byNode = new HashMap<>();
    taps.forEach(tap -> byNode.computeIfAbsent(tap.node(), _ -> new ArrayList<>()).add(tap.id()));
    byNode.forEach(
        (id, tapIds) -> {
          tapIds.sort(null);
          Topic inbox = view.topic(Inbox.topic(id));
          for (int from = 0; inbox != null && from < tapIds.size(); from += Inbox.TAPS_MAX) {
            int to = Math.min(tapIds.size(), from + Inbox.TAPS_MAX);
            Outgoing addressed =
                forInbox(record, from).with(Inbox.header(tapIds.subList(from, to)));
            copies.add(new Copy(inbox, addressed, addressed.bytes()));
          }
        });
  }

  /** The copies for one inbox share a partition, where they must not count as duplicates. */
  private static Outgoing forInbox(Outgoing record, int firstTap) {
    byte[] id = record.deduplicationId();
    return id == null || firstTap == 0
        ? record
        : record.withDeduplicationId(
            ByteBuffer.allocate(id.length + Integer.BYTES).put(id).putInt(firstTap).array());
  }

  List<Copy> remaining() {
    return List.copyOf(copies);
  }

  void reject(Copy copy, Drop reason, RuntimeException cause) {
    if (acceptance == Acceptance.ALL) {
      throw cause;
    }
    copies.remove(copy);
    if (copy.equals(ofExchange)) {
      ofExchange = null;
      exchangeRejection = cause;
    }
    for (String queue :
        queuesByTopic.getOrDefault(copy.topic().name(), List.of(targets.router()))) {
      targets.refusals().add(new Targets.Refusal(queue, reason, cause));
    }
  }

  /** Returns the copies to write. Throws if the rejections fail the whole message. */
  List<Copy> accepted() {
    if (exchangeRejection != null && acceptance == Acceptance.EACH) {
      throw exchangeRejection;
    }
    for (Targets.Refusal refusal : targets.refusals()) {
      boolean fails =
          switch (acceptance) {
            // Another user's binding must not stop the publishers of an exchange.
            case ALL -> refusal.reason() != Drop.DENIED;
            case EACH -> false;
            case ANY -> !isRouted();
          };
      if (fails) {
        throw refusal.cause();
      }
    }
    return isRoutedLater() ? List.of(copies.getLast()) : copies;
  }

  boolean isRouted() {
    return copies.size() > (ofExchange == null ? 0 : 1)
        || (targets.reachesUrl() && exchangeRejection == null);
  }

  /** Call it once the accepted copies are committed. */
  void countDrops(DropCounts drops) {
    if (isRoutedLater()) {
      return;
    }
    targets.refusals().forEach(refusal -> drops.count(refusal.queue(), refusal.reason()));
    if (!isRouted() && targets.refusals().isEmpty() && !targets.hasReaders()) {
      drops.count(targets.router(), Drop.UNROUTABLE);
    }
  }

  /** The router of an ordered exchange makes the other copies, from the exchange's topic. */
  private boolean isRoutedLater() {
    return ofExchange != null && targets.isOrdered();
  }
}
