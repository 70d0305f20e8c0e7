package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Command.BatchPart;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.IdCommand.AppendCopiesWithIds;
import dev.funes.replication.command.IdCommand.AppendWithIds;
import dev.funes.replication.command.MoveCommand;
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
 * a FIFO lane. Producers take {@link ProducerTurns turns}, and small appends go ahead of large
 * ones, so that a low-volume producer does not wait behind the backlog of others. The chunks of a
 * rewritten segment or a moving partition also have a lane. All other commands go first: they are
 * few, and an append may depend on an earlier command that creates its partition.
 *
 * <p>The parts of a large batch are in the lane of their producer. Only one lane at a time sends
 * parts, and the next batch starts in a later entry, so that a checkpoint can be taken between
 * them.
 *
 * <p>Not thread-safe.
 */
final class CommandQueue {

  static final int SMALL_BYTES_MAX = 8 << 10;

  /** The placeholder producer id of the lane of a rewrite or a move. */
  private static final long COMPACTOR = Long.MIN_VALUE;

  /** Writing a byte to a segment costs about this much less than also replicating it. */
  private static final int WRITE_DISCOUNT = 8;

  private static final int WRITE_SHARE_BYTES_MAX = 1 << 20;

  /**
   * @param shareBytes how much of an entry and of its producer's turn the command takes
   */
  record Pending(
      Command command,
      int sizeBytes,
      int shareBytes,
      long queuedNanos,
      CompletableFuture<Outcome> outcome) {
    Pending(Command command, int sizeBytes, long queuedNanos, CompletableFuture<Outcome> outcome) {
      this(command, sizeBytes, Math.max(sizeBytes, writeShare(command)), queuedNanos, outcome);
    }

    private static int writeShare(Command command) {
      return command instanceof AppendShared shared
          ? (int) Math.min(shared.writtenBytes() / WRITE_DISCOUNT, WRITE_SHARE_BYTES_MAX)
          : 0;
    }

    static long sizeBytes(List<Pending> commands) {
      long bytes = 0;
      for (Pending each : commands) {
        bytes += each.sizeBytes;
      }
      return bytes;
    }

    static long largeBytes(List<Pending> commands) {
      long bytes = 0;
      for (Pending each : commands) {
        bytes += each.isLarge() ? each.sizeBytes : 0;
      }
      return bytes;
    }

    boolean isLarge() {
      return sizeBytes > SMALL_BYTES_MAX;
    }
  }

  private record Source(PartitionId partition, long producerId) {
    /** Producers without an id count as one for each partition. */
    Object producer() {
      return producerId < 0 ? this : producerId;
    }
  }

  private record Lane(Source source, Queue<Pending> appends) {
    boolean startsLargeBatch() {
      return appends.element().command instanceof BatchPart part && part.position() == 0;
    }
  }

  private final Queue<Pending> priority = new ArrayDeque<>();
  private final Map<Source, Lane> lanes = new HashMap<>();
  // Each lane is non-empty and in one of these two queues, by the size of its first append.
  private final ProducerTurns<Lane> small = new ProducerTurns<>();
  private final ProducerTurns<Lane> large = new ProducerTurns<>();
  // Lanes that start with a large batch, and are in neither of those queues until it is their turn.
  private final Queue<Lane> awaitingTurn = new ArrayDeque<>();
  private boolean sendsParts;
  private boolean smallSkipped;
  private long bytes;
  private long largeBytes;
  private long lastLargeNanos;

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
    if (pending.isLarge()) {
      largeBytes += pending.sizeBytes;
      lastLargeNanos = pending.queuedNanos;
    }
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
      case AppendWithIds append -> new Source(append.partition(), append.sent().producerId());
      case Command.AppendCopies copies -> new Source(copies.partition(), /* producerId= */ -1);
      case AppendCopiesWithIds copies -> new Source(copies.partition(), /* producerId= */ -1);
      case AppendShared(_, List<AppendShared.Target> targets) ->
          new Source(targets.getFirst().partition(), targets.getFirst().producerId());
      case RewriteChunk chunk -> new Source(chunk.partition(), COMPACTOR);
      case MoveCommand.CopyBatches copy -> new Source(copy.partition(), COMPACTOR);
      case MoveCommand.CopyPart copy -> new Source(copy.partition(), COMPACTOR);
      case MoveCommand.CopyRows copy -> new Source(copy.partition(), COMPACTOR);
      default -> null;
    };
  }

  private void enqueue(Lane lane) {
    if (lane.startsLargeBatch() && sendsParts) {
      awaitingTurn.add(lane);
      return;
    }
    sendsParts |= lane.startsLargeBatch();
    turnsOf(lane).add(lane.source.producer(), lane);
  }

  private ProducerTurns<Lane> turnsOf(Lane lane) {
    return lane.appends.element().shareBytes > SMALL_BYTES_MAX ? large : small;
  }

  boolean isEmpty() {
    return priority.isEmpty() && lanes.isEmpty();
  }

  /** Returns true if {@link #takeSmall} would return a command. */
  boolean hasSmall() {
    return !priority.isEmpty() || !small.isEmpty();
  }

  /** Returns false if the queue is empty. */
  boolean hasOnlySmallAppends() {
    return !lanes.isEmpty() && priority.isEmpty() && largeBytes == 0;
  }

  long bytes() {
    return bytes;
  }

  long largeBytes() {
    return largeBytes;
  }

  /** Returns the time at which the latest large command was queued. */
  long lastLargeNanos() {
    return lastLargeNanos;
  }

  /** Removes commands up to the size limit, but at least one unless the queue is empty. */
  List<Pending> take(long bytesMax) {
    List<Pending> taken = new ArrayList<>();
    long left = takePriority(taken, bytesMax);
    if (!large.isEmpty() && !small.isEmpty()) {
      // Small appends go first, but leave half of the room, and enough for one large append. If
      // that leaves them nothing, they get every second entry.
      long largeNext = smallSkipped ? 0 : large.next().appends.element().shareBytes;
      long reserved = Math.max(left / 2, largeNext);
      smallSkipped = !smallSkipped && small.next().appends.element().shareBytes > left - reserved;
      if (!smallSkipped) {
        left = reserved + take(small, taken, left - reserved);
      }
    }
    for (int count = -1; count < taken.size(); ) { // A lane may alternate between the two sizes.
      count = taken.size();
      left = take(small, taken, take(large, taken, left));
    }
    return endEntry(taken);
  }

  /** Gives the next large batch its turn if the entry completes one. */
  private List<Pending> endEntry(List<Pending> taken) {
    if (sendsParts && taken.stream().anyMatch(each -> endsParts(each.command))) {
      sendsParts = false;
      if (!awaitingTurn.isEmpty()) {
        enqueue(awaitingTurn.remove());
      }
    }
    return taken;
  }

  private static boolean endsParts(Command command) {
    return command instanceof AppendParts
        || (command instanceof AppendWithIds append
            && append.records() instanceof AppendShared.InParts)
        || (command instanceof AppendShared(AppendShared.InParts parts, _) && parts.isLastUse());
  }

  /** Like {@link #take}, but skips large appends, so the result may be empty. */
  List<Pending> takeSmall(long bytesMax) {
    List<Pending> taken = new ArrayList<>();
    take(small, taken, takePriority(taken, bytesMax));
    return endEntry(taken);
  }

  private long takePriority(List<Pending> taken, long bytesMax) {
    long left = bytesMax;
    while (fits(priority, taken, left)) {
      left -= addTaken(priority.remove(), taken);
    }
    return left;
  }

  /**
   * Returns the bytes that are left. A turn is one small append, or all large ones of a lane that
   * fit, because each partition in an entry can cost an fsync on every replica.
   */
  private long take(ProducerTurns<Lane> turns, List<Pending> taken, long bytesMax) {
    long left = bytesMax;
    while (priority.isEmpty() && !turns.isEmpty() && fits(turns.next().appends, taken, left)) {
      Lane lane = turns.next();
      long before = left;
      boolean stays;
      do {
        left -= addTaken(lane.appends.remove(), taken);
        stays = !lane.appends.isEmpty() && !lane.startsLargeBatch() && turnsOf(lane).equals(turns);
      } while (stays && turns.equals(large) && fits(lane.appends, taken, left));
      turns.endTurn(before - left, stays);
      if (lane.appends.isEmpty()) {
        lanes.remove(lane.source);
      } else if (!stays) {
        enqueue(lane);
      }
    }
    return left;
  }

  private static boolean fits(Queue<Pending> waiting, List<Pending> taken, long bytesLeft) {
    return !waiting.isEmpty() && (taken.isEmpty() || waiting.element().shareBytes <= bytesLeft);
  }

  private int addTaken(Pending pending, List<Pending> taken) {
    taken.add(pending);
    bytes -= pending.sizeBytes;
    largeBytes -= pending.isLarge() ? pending.sizeBytes : 0;
    return pending.shareBytes;
  }
}
