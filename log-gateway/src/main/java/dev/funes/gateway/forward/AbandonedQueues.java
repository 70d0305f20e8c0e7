package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.forward.ForwardMeters.SweepReason;
import dev.funes.proto.v1.StoredTap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;

/** Deletes the exclusive queues whose connections no longer exist. Thread-safe. */
final class AbandonedQueues {
  private static final int DELETIONS_IN_FLIGHT_MAX = 64;

  private final ForwardContext node;
  private final ForwardMeters meters;

  AbandonedQueues(ForwardContext node, ForwardMeters meters) {
    this.node = node;
    this.meters = meters;
  }

  /** Returns the nodes that have transient queues or any of these queues. */
  Set<Integer> owners(List<DeclaredQueue> stored) {
    Set<Integer> owners = new HashSet<>();
    node.routes()
        .transientQueues()
        .forEach(transientQueue -> owners.add(transientQueue.getNodeId()));
    stored.forEach(queue -> queue.owner().ifPresent(owner -> owners.add(owner.node())));
    return owners;
  }

  /** Deletes the queues of this node's former connections, and all of the nodes that are gone. */
  void sweep(List<DeclaredQueue> stored, IntPredicate isGone) throws InterruptedException {
    List<CompletableFuture<Void>> deletions = new ArrayList<>();
    for (StoredTap transientQueue : node.routes().transientQueues()) {
      // A transient queue is opened before its entry is written, so one that is not open has ended.
      if (transientQueue.getNodeId() == node.self()
          ? !node.transientQueues().isOpen(transientQueue.getTapId())
          : isGone.test(transientQueue.getNodeId())) {
        add(
            node.removals().deleteTransientQueue(transientQueue),
            transientQueue.getIncarnation(),
            deletions);
      }
    }
    for (DeclaredQueue queue : stored) {
      DeclaredQueue.Owner owner = queue.owner().orElse(null);
      if (owner != null
          && (owner.node() == node.self()
              ? !node.isConnected().test(owner)
              : isGone.test(owner.node()))) {
        add(node.removals().deleteQueue(queue.queue()), owner.incarnation(), deletions);
      }
    }
    await(Futures.allEnded(deletions)); // The next sweep repeats a failed deletion.
  }

  /**
   * Ends the transient queues that another node has deleted while this one was cut off. A client
   * that deletes its transient queue closes it first.
   */
  void endSweptTransientQueues(CatalogUpdate update) {
    for (CatalogKey key : update.keys()) {
      CatalogEntry before = key.kind() == CatalogKind.TAP ? update.before().get(key) : null;
      if (before != null && update.after().get(before.id()) == null) {
        String id = ExchangeEntries.tap(before).getTapId();
        if (node.transientQueues().isOpen(id)) {
          String cause = "the cluster deleted it while node " + node.self() + " did not respond";
          node.transientQueues().lose(id, BrokerErrors.unavailable(cause));
        }
      }
    }
  }

  private void add(
      CompletableFuture<Void> deletion, String incarnation, List<CompletableFuture<Void>> inFlight)
      throws InterruptedException {
    // A connection of this process is usually deleting its queue at this moment.
    boolean counts = !incarnation.equals(node.transientQueues().incarnation());
    inFlight.add(counts ? deletion.thenRun(() -> meters.count(SweepReason.ABANDONED)) : deletion);
    if (inFlight.size() == DELETIONS_IN_FLIGHT_MAX) {
      await(Futures.allEnded(inFlight));
      inFlight.clear();
    }
  }
}
