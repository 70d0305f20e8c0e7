package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;

import dev.funes.broker.Topology;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the definitions that no client will delete. Each node sweeps its own exclusive queues and
 * the unused queues that it leads, and the responding node with the lowest id sweeps the rest. Two
 * nodes may do so at once, because every deletion names an id. Not thread-safe.
 */
final class DefinitionSweeper implements ForwardingWorkers.Task {
  private final ForwardContext node;
  private final AbandonedQueues abandoned;
  private final UnusedQueues unused;
  private final NodeAbsences absences;
  private long observedNanos = System.nanoTime();

  /** The stored queues that are exclusive, by id. */
  private final Map<Long, DeclaredQueue> exclusiveQueues = new ConcurrentHashMap<>();

  DefinitionSweeper(
      ForwardContext node, AbandonedQueues abandoned, UnusedQueues unused, long goneMillis) {
    this.node = node;
    this.abandoned = abandoned;
    this.unused = unused;
    this.absences = new NodeAbsences(node.self(), goneMillis);
    node.broker().queueLookup().addListener(this::changed);
  }

  @Override
  public void run() throws InterruptedException {
    List<DeclaredQueue> exclusive = List.copyOf(exclusiveQueues.values());
    List<String> unbound = node.routes().unboundAutoDeleteExchanges();
    Set<Integer> owners = abandoned.owners(exclusive);
    boolean isLocal = owners.stream().allMatch(owner -> owner == node.self());
    if (isLocal && exclusive.isEmpty() && unbound.isEmpty() && unused.isEmpty()) {
      absences.observe(owners, Set.of(node.self()), false, 0); // No need to ask the other nodes.
    } else {
      observe(owners);
    }
    abandoned.sweep(exclusive, owner -> absences.sweeps() && absences.isGone(owner));
    if (absences.sweeps()) {
      for (String topic : unbound) {
        await(node.removals().deleteIfAbandoned(topic));
      }
    }
    unused.sweep();
  }

  private void changed(@Nullable Queue before, @Nullable Queue after) {
    DeclaredQueue queue = after == null ? null : DeclaredQueue.of(after);
    unused.changed(Objects.requireNonNull(after == null ? before : after).getQueueId(), queue);
    if (queue != null && queue.owner().isPresent()) {
      exclusiveQueues.put(queue.queue().getQueueId(), queue);
    } else if (before != null) {
      exclusiveQueues.remove(before.getQueueId());
    }
  }

  private void observe(Set<Integer> owners) throws InterruptedException {
    Topology topology = await(node.broker().topology().describe(node.own()));
    Set<Integer> reachable = NodeAbsences.present(topology, owners, node.broker().topology());
    boolean hasQuorum =
        node.broker().isServing()
            && 2 * topology.reachable().size() > topology.view().placement().nodes().size();
    long now = System.nanoTime();
    absences.observe(
        owners, reachable, hasQuorum, TimeUnit.NANOSECONDS.toMillis(now - observedNanos));
    observedNanos = now;
  }
}
