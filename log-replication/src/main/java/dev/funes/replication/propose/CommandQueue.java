package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.CompactionCommand.RewritePiece;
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
 * The commands that wait to go into a Raft entry. What one producer appends to one partition stays
 * in its order, in a lane of its own. The lanes take turns, and small appends go ahead of large
 * ones: so whoever sends little does not wait for all that others have sent. Everything else than
 * appends goes first of all: there is little of it, and an append may need the partition that is
 * put before it. The pieces of a rewritten segment have a lane, like appends.
 *
 * <p>One thread at a time.
 */
final class CommandQueue {

  /** An append of up to so many bytes is small. */
  static final int SMALL_BYTES_MAX = 8 << 10;

  /** Who appends so many bytes at once has more to send than the raft group takes. */
  static final int BULK_BYTES_MIN = 256 << 10;

  /** Stands in for a producer id in the lane of a rewrite. */
  private static final long COMPACTOR = Long.MIN_VALUE;

  record Pending(
      Command command, int sizeBytes, long queuedNanos, CompletableFuture<Outcome> outcome) {}

  private record Source(PartitionId partition, long producerId) {}

  private record Lane(Source source, Queue<Pending> appends) {
    boolean isBulk() {
      return appends.element().sizeBytes >= BULK_BYTES_MIN;
    }
  }

  private final Queue<Pending> first = new ArrayDeque<>();
  private final Map<Source, Lane> lanes = new HashMap<>();
  // Each lane is in one of them, by the append that it begins with, and never empty.
  private final Queue<Lane> small = new ArrayDeque<>();
  private final Queue<Lane> large = new ArrayDeque<>();
  private long bytes;

  void add(Pending pending) {
    bytes += pending.sizeBytes;
    Source source = sourceOf(pending.command);
    if (source == null) {
      first.add(pending);
      return;
    }
    Lane lane = lanes.get(source);
    if (lane == null) {
      lane = new Lane(source, new ArrayDeque<>());
      lanes.put(source, lane);
      lane.appends.add(pending);
      awaitTurn(lane);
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
      case RewritePiece piece -> new Source(piece.partition(), COMPACTOR);
      default -> null;
    };
  }

  private void awaitTurn(Lane lane) {
    (lane.appends.element().sizeBytes <= SMALL_BYTES_MAX ? small : large).add(lane);
  }

  boolean isEmpty() {
    return first.isEmpty() && lanes.isEmpty();
  }

  /** Whether {@link #takeSmall} would take anything. */
  boolean hasSmall() {
    return !first.isEmpty() || !small.isEmpty();
  }

  /** Of all that wait. */
  long bytes() {
    return bytes;
  }

  /** Takes what fits into so many bytes; one command at least, when there is any. */
  List<Pending> take(long bytesMax) {
    if (!hasSmall() && large.stream().allMatch(Lane::isBulk)) {
      return takeLaneByLane(bytesMax);
    }
    List<Pending> taken = new ArrayList<>();
    long left = takeFirst(taken, bytesMax);
    left = take(large, 1, taken, left); // or it might wait for ever, with enough small ones
    left = take(small, Integer.MAX_VALUE, taken, left);
    take(large, Integer.MAX_VALUE, taken, left);
    return taken;
  }

  /** Nobody is in a hurry, and each partition of an entry is a file to force on every replica. */
  private List<Pending> takeLaneByLane(long bytesMax) {
    List<Pending> taken = new ArrayList<>();
    long left = bytesMax;
    while (!large.isEmpty() && fits(large.element().appends, taken, left)) {
      Lane lane = large.remove();
      while (fits(lane.appends, taken, left)) {
        left -= count(lane.appends.remove(), taken);
      }
      endTurn(lane);
    }
    return taken;
  }

  /** As {@link #take}, without the large appends; nothing when there is nothing else. */
  List<Pending> takeSmall(long bytesMax) {
    List<Pending> taken = new ArrayList<>();
    take(small, Integer.MAX_VALUE, taken, takeFirst(taken, bytesMax));
    return taken;
  }

  private long takeFirst(List<Pending> taken, long bytesMax) {
    long left = bytesMax;
    while (fits(first, taken, left)) {
      left -= count(first.remove(), taken);
    }
    return left;
  }

  private long take(Queue<Lane> turns, int appendsMax, List<Pending> taken, long bytesMax) {
    long left = bytesMax;
    for (int i = 0; i < appendsMax && first.isEmpty() && !turns.isEmpty(); i++) {
      Lane lane = turns.element();
      if (!fits(lane.appends, taken, left)) {
        break;
      }
      turns.remove();
      left -= count(lane.appends.remove(), taken);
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
      awaitTurn(lane);
    }
  }

  private int count(Pending pending, List<Pending> taken) {
    taken.add(pending);
    bytes -= pending.sizeBytes;
    return pending.sizeBytes;
  }
}
