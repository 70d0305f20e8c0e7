package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Command.BatchPart;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A fair queue of the commands that wait for a Raft entry. Each pair of producer and partition has
 * a FIFO lane. Lanes are served round-robin, and small appends go ahead of large ones, so that a
 * low-volume producer does not wait behind the backlog of others. The chunks of a rewritten segment
 * also have a lane. All other commands go first: they are few, and an append may depend on an
 * earlier command that creates its partition.
 *
 * <p>The parts of a large batch are in the lane of their producer. Only one lane at a time sends
 * parts, and the next batch starts in a later entry, so that a checkpoint can be taken between
 * them.
 *
 * <p>Not thread-safe.
 */
final class CommandQueue {

  static final int SMALL_BYTES_MAX = 8 << 10;

  /** An append of this size suggests that its producer is saturating the Raft group. */
  static final int BULK_BYTES_MIN = 256 << 10;

  /** The placeholder producer id of a rewrite's lane. */
  private static final long COMPACTOR = Long.MIN_VALUE;

  record Pending(
      Command command, int sizeBytes, long queuedNanos, CompletableFuture<Outcome> outcome) {
    static long sizeBytes(List<Pending> commands) {
      long bytes = 0;
      for (Pending each : commands) {
        bytes += each.sizeBytes;
      }
      return bytes;
    }
  }

  private record Source(PartitionId partition, long producerId) {}

  private record Lane(Source source, Queue<Pending> appends) {
    boolean startsLargeBatch() {
      return appends.element().command instanceof BatchPart part && part.position() == 0;
    }

    boolean isBulk() {
      return appends.element().sizeBytes >= BULK_BYTES_MIN;
    }
  }

  private final Queue<Pending> priority = new ArrayDeque<>();
  private final Map<Source, Lane> lanes = new HashMap<>();
  // Each lane is non-empty and in one of these two queues, by the size of its first append.
  private final Queue<Lane> small = new ArrayDeque<>();
  private final Queue<Lane> large = new ArrayDeque<>();
  // Lanes that start with a large batch, and are in neither of those queues until it is their turn.
  private final Queue<Lane> awaitingTurn = new ArrayDeque<>();
  private boolean sendsParts;
  private long bytes;

  void add(Pending pending) {
    add(sourceOf(pending.command), pending);
  }

  /** Adds the commands that replace a large append. */
  void addParts(Command append, List<Pending> parts) {
    Source source = sourceOf(append);
    parts.forEach(part -> add(source, part));
  }

  private void add(@Nullable Source source, Pending pending) {
    bytes += pending.sizeBytes;
    if (source == null) {
      priority.add(pending);
      return;
    }
    Lane lane = lanes.get(source);
    if (lane == null) {
      lane = new Lane(source, new ArrayDeque<>());
      lanes.put(source, lane);
      lane.appends.add(pending);
      enqueue(lane);
    } else {
      lane.appends.add(pending);
    }
  }

  /** Returns null for a command that needs no lane. */
  private static @Nullable Source sourceOf(Command command) {
    return switch (command) {
      case Append(var partition, var batch, _) ->
          new Source(partition, RecordBatch.producerIdAt(batch, batch.position()));
      case Command.AppendInTerm(var partition, var batch, _) ->
          new Source(partition, RecordBatch.producerIdAt(batch, batch.position()));
      case RewriteChunk chunk -> new Source(chunk.partition(), COMPACTOR);
      default -> null;
    };
  }

  private void enqueue(Lane lane) {
    if (lane.startsLargeBatch()) {
      (sendsParts ? awaitingTurn : large).add(lane);
      sendsParts = true;
      return;
    }
    (lane.appends.element().sizeBytes <= SMALL_BYTES_MAX ? small : large).add(lane);
  }

  boolean isEmpty() {
    return priority.isEmpty() && lanes.isEmpty();
  }

  /** Returns true if {@link #takeSmall} would return a command. */
  boolean hasSmall() {
    return !priority.isEmpty() || !small.isEmpty();
  }

  long bytes() {
    return bytes;
  }

  /** Removes commands up to the size limit, but at least one unless the queue is empty. */
  List<Pending> take(long bytesMax) {
    if (!hasSmall() && large.stream().allMatch(Lane::isBulk)) {
      return endEntry(takeLaneByLane(bytesMax));
    }
    List<Pending> taken = new ArrayList<>();
    long left = takePriority(taken, bytesMax);
    // One large append goes first, or small appends could starve the large ones.
    left = take(large, 1, taken, left);
    left = take(small, Integer.MAX_VALUE, taken, left);
    take(large, Integer.MAX_VALUE, taken, left);
    return endEntry(taken);
  }

  /** Gives the next large batch its turn if the entry completes one. */
  private List<Pending> endEntry(List<Pending> taken) {
    if (sendsParts && taken.stream().anyMatch(each -> each.command instanceof AppendParts)) {
      sendsParts = false;
      if (!awaitingTurn.isEmpty()) {
        enqueue(awaitingTurn.remove());
      }
    }
    return taken;
  }

  /**
   * Drains one lane at a time. No waiting command is latency-sensitive, and each partition in an
   * entry costs an fsync on every replica.
   */
  private List<Pending> takeLaneByLane(long bytesMax) {
    List<Pending> taken = new ArrayList<>();
    long left = bytesMax;
    while (!large.isEmpty() && fits(large.element().appends, taken, left)) {
      Lane lane = large.remove();
      do {
        left -= addTaken(lane.appends.remove(), taken);
      } while (fits(lane.appends, taken, left) && !lane.startsLargeBatch());
      endTurn(lane);
    }
    return taken;
  }

  /** Like {@link #take}, but skips large appends, so the result may be empty. */
  List<Pending> takeSmall(long bytesMax) {
    List<Pending> taken = new ArrayList<>();
    take(small, Integer.MAX_VALUE, taken, takePriority(taken, bytesMax));
    return endEntry(taken);
  }

  private long takePriority(List<Pending> taken, long bytesMax) {
    long left = bytesMax;
    while (fits(priority, taken, left)) {
      left -= addTaken(priority.remove(), taken);
    }
    return left;
  }

  private long take(Queue<Lane> turns, int appendsMax, List<Pending> taken, long bytesMax) {
    long left = bytesMax;
    for (int i = 0; i < appendsMax && priority.isEmpty() && !turns.isEmpty(); i++) {
      Lane lane = turns.element();
      if (!fits(lane.appends, taken, left)) {
        break;
      }
      turns.remove();
      left -= addTaken(lane.appends.remove(), taken);
      endTurn(lane);
    }
    return left;
  }

  private static boolean fits(Queue<Pending> waiting, List<Pending> taken, long bytesLeft) {
    return !waiting.isEmpty() && (taken.isEmpty() || waiting.element().sizeBytes <= bytesLeft);
  }

  private void endTurn(Lane lane) {
    if (lane.appends.isEmpty()) {
      lanes.remove(lane.source);
    } else {
      enqueue(lane);
    }
  }

  private int addTaken(Pending pending, List<Pending> taken) {
    taken.add(pending);
    bytes -= pending.sizeBytes;
    return pending.sizeBytes;
  }
}
