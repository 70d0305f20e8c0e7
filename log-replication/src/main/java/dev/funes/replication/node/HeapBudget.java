package dev.funes.replication.node;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.log.SegmentBudgets;
import dev.funes.memory.HeapCaps;
import dev.funes.memory.SharedHeap;
import dev.funes.replication.metadata.MetadataGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the objects of each node to half of its heap by default; the rest is for traffic and
 * caches. Their size is estimated from their numbers, so neither garbage nor traffic affects it.
 * Only requests consult it, never apply or recovery. Thread-safe.
 */
public final class HeapBudget {
  public static final int CONNECTION_BYTES = 12 << 10;
  public static final int CONSUMER_BYTES = 5 << 10;
  private static final int LOCAL_SEGMENT_BYTES = 640;
  private static final int REMOTE_SEGMENT_BYTES = 192;

  /** Clients always get this fraction of the budget, so that a full node can be drained. */
  private static final int CLIENTS_DIVISOR = 4;

  /**
   * What only a node itself knows.
   *
   * @param localBytes its segments, connections and consumers
   */
  public record State(long budgetBytes, long localBytes) {}

  /** A node that would need more than its budget. */
  public record Shortage(NodeId node, long neededBytes, long budgetBytes) {}

  private final NodeId self;
  private final Supplier<ClusterView> views;
  private final Supplier<Catalog> catalog;
  private volatile long budgetBytes;
  private final SharedHeap shared = new SharedHeap(HeapCaps.OF_PROCESS);
  private final QueuePartitionCount queuePartitions;
  private final Map<NodeId, State> peers = new HashMap<>();
  private final Map<String, HeapCost> reservations = new HashMap<>();
  private HeapCost reserved = HeapCost.NONE;
  private volatile IntSupplier connections = () -> 0;
  private final AtomicInteger consumers = new AtomicInteger();

  HeapBudget(
      NodeId self, Supplier<ClusterView> views, Supplier<Catalog> catalog, long budgetBytes) {
    this.budgetBytes = budgetBytes;
    this.self = self;
    this.views = views;
    this.catalog = catalog;
    this.queuePartitions = new QueuePartitionCount(views.get());
  }

  static HeapBudget of(NodeId self, MetadataGroup metadata, long budgetBytes) {
    HeapBudget budget = new HeapBudget(self, metadata::view, metadata::catalog, budgetBytes);
    metadata.groupState().addCatalogListener(budget.queuePartitions::update);
    return budget;
  }

  /** Replaces the default budget. */
  public void limitTo(long bytes) {
    budgetBytes = bytes;
  }

  public SharedHeap shared() {
    return shared;
  }

  /** Gives the shared heap what the objects leave. They take about two thirds of their estimate. */
  public void limitShared() {
    shared.limit(Math.max(budgetBytes, HeapCaps.OF_PROCESS.objectBytes()) - usedBytes() * 2 / 3);
  }

  /** The supplier must take no lock. */
  public void countConnections(IntSupplier count) {
    connections = count;
  }

  /** Counts a queue consumer until the result is run. */
  public Runnable addConsumer() {
    consumers.incrementAndGet();
    return consumers::decrementAndGet;
  }

  public State own() {
    return new State(
        budgetBytes,
        clientBytes()
            + LOCAL_SEGMENT_BYTES * SegmentBudgets.localSegments()
            + REMOTE_SEGMENT_BYTES * SegmentBudgets.remoteSegments());
  }

  /**
   * The state stays valid while the node is down, because it must hold everything on its return.
   */
  public synchronized void updatePeer(NodeId node, State state) {
    peers.put(node, state);
  }

  public synchronized boolean knows(NodeId node) {
    return peers.containsKey(node);
  }

  public long usedBytes() {
    return stored().bytesOn(self, views.get().placement()) + own().localBytes;
  }

  /** The cost of one more partition, including its state in each of the topic's queues. */
  public HeapCost partitionOf(Topic topic) {
    return HeapCost.PARTITION.plus(HeapCost.QUEUE_PARTITION, queuePartitions.queuesOf(topic));
  }

  /** Returns null if this node can take a connection or consumer of this size. */
  public @Nullable Shortage clientShortage(int bytes) {
    if (clientBytes() + bytes <= budgetBytes / CLIENTS_DIVISOR) {
      return null;
    }
    long needed = usedBytes() + bytes;
    return needed > budgetBytes ? new Shortage(self, needed, budgetBytes) : null;
  }

  /** Returns null if every node can take the definitions. */
  public synchronized @Nullable Shortage shortage(HeapCost added) {

    HeapCost total = stored().plus(reserved, 1).plus(added, 1);
    Placement placement = views.get().placement();
    for (NodeEndpoint node : placement.nodes()) {
      State state = node.id().equals(self) ? own() : peers.get(node.id());
      if (state != null) {
        long needed = total.bytesOn(node.id(), placement) + state.localBytes;
        if (needed > state.budgetBytes) {
          return new Shortage(node.id(), needed, state.budgetBytes);
        }
      }
    }
    return null;
  }

  /**
   * Like {@link #shortage}, and counts admitted definitions until {@link #release}. Concurrent
   * requests for the same name count once, because only one of them can create it.
   */
  public synchronized @Nullable Shortage reserve(String name, HeapCost added) {
    HeapCost more = added.plus(reservations.getOrDefault(name, HeapCost.NONE), -1);
    if (more.everywhereBytes() + more.replicaBytes() <= 0) {
      return null;
    }
    Shortage shortage = shortage(more);
    if (shortage == null) {
      reservations.put(name, added);
      reserved = reserved.plus(more, 1);
    }
    return shortage;
  }

  public synchronized void release(String name) {
    HeapCost released = reservations.remove(name);
    if (released != null) {
      reserved = reserved.plus(released, -1);
    }
  }

  private synchronized HeapCost stored() {
    ClusterView view = views.get();
    return HeapCost.of(view, catalog.get(), queuePartitions.total(view));
  }

  private long clientBytes() {
    return (long) CONNECTION_BYTES * connections.getAsInt()
        + (long) CONSUMER_BYTES * consumers.get();
  }
}
