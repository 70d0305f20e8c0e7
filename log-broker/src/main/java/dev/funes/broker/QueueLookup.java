package dev.funes.broker;

import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.DeduplicationWindow;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The definitions of queues that this node has applied, for code inside the node. It does no
 * authorization. Thread-safe, and never blocks. Every setting of a definition is present.
 */
public interface QueueLookup {
  /** Receives changes to definitions, on the apply thread. It must not block. */
  @FunctionalInterface
  interface Listener {
    /**
     * Called for each change.
     *
     * @param before null if the queue was created
     * @param after null if it was deleted. If both are present, they have the same id
     */
    void changed(@Nullable Queue before, @Nullable Queue after);
  }

  @Nullable Queue byName(String name);

  @Nullable Queue byId(long queueId);

  /** Returns the queues of a topic, oldest first. */
  List<Queue> ofTopic(long topicId);

  /** The window in effect: the topic's own, combined with that of the queue that owns it. */
  DeduplicationWindow deduplication(Topic topic);

  /** A read-only, live view of all queues by name, including internal ones. */
  NavigableMap<String, Queue> all();

  /** The policies, which are already applied to the queues that the other methods return. */
  Policies policies();

  /** The queues that {@link Policies#changesSince} selects, sorted by name. */
  List<Queue> affectedBy(Policies before, Policies after);

  /**
   * The queues, exchanges, bindings and policies that name a queue or exchange as their
   * destination, dead-letter target or alternate exchange, in order. The target need not exist.
   */
  List<CatalogKey> referrers(CatalogKey target);

  /** True if a queue sends its dead letters to a queue of this name, which need not exist. */
  default boolean isDeadLetterTarget(String queue) {
    return referrers(CatalogKind.QUEUE.key(queue)).stream()
        .filter(key -> key.kind() == CatalogKind.QUEUE)
        .flatMap(key -> Optional.ofNullable(byName(key.name())).stream())
        .map(each -> each.getSettings().getDeadLetters())
        .anyMatch(policy ->
            policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE
                && policy.getTarget().equals(queue));
  }

  /** A queue that is too new for this node is unknown too, but is not deleted. */
  boolean isDeleted(long queueId);

  /**
   * Finds a queue. An unknown one is looked up again after a read barrier, and then the future
   * fails with UNKNOWN_QUEUE.
   */
  default CompletableFuture<Queue> find(String name) {
    return find(name, 0);
  }

  /** Like {@link #find(String)}, but the queue must have this id unless it is 0. */
  CompletableFuture<Queue> find(String name, long queueId);

  /** Like {@link #find(String)}, by id. */
  CompletableFuture<Queue> find(long queueId);

  /** Completes once this node has every definition that was committed before the call. */
  CompletableFuture<Void> sync();

  /** Calls the listener at once for every queue, and then in order for each change. */
  void addListener(Listener listener);
}
