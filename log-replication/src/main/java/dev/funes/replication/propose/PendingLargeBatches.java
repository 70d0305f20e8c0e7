package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.AppendInTerm;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Outcome;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets the retry of a large batch wait for the attempt that is still being replicated. Replication
 * can outlast a client's request timeout. A retry that queued behind the earlier attempt would take
 * even longer, so no attempt would ever be acknowledged. Thread-safe.
 */
final class PendingLargeBatches {
  /** What apply compares to detect a duplicate, and the conditions of the append. */
  private record Identity(
      PartitionId partition,
      long producerId,
      short producerEpoch,
      int baseSequence,
      int lastSequence,
      long expectedOffset,
      long term) {}

  private final Map<Identity, CompletableFuture<Outcome>> outcomes = new ConcurrentHashMap<>();

  /** Remembers an append until its outcome is known. */
  void add(Command append, CompletableFuture<Outcome> outcome) {
    Identity identity = identity(append);
    if (identity != null) {
      outcomes.put(identity, outcome);
      var _ = outcome.whenComplete((_, _) -> outcomes.remove(identity, outcome));
    }
  }

  /** Returns the outcome of a retry, or null if no earlier attempt is pending. */
  @Nullable CompletableFuture<Outcome> join(Command append) {
    Identity identity = identity(append);
    CompletableFuture<Outcome> earlier = identity == null ? null : outcomes.get(identity);
    return earlier == null ? null : earlier.thenApply(PendingLargeBatches::forRetry);
  }

  /** A rejection may be outdated, because the producer has also resent its preceding batches. */
  private static Outcome forRetry(Outcome earlier) {
    return switch (earlier) {
      case Outcome.Appended appended -> new Outcome.Appended(appended.baseOffset(), true);
      case Outcome.Applied _ -> new Outcome.Busy(EntryBatcher.BUSY_RETRY_MILLIS);
      default -> earlier;
    };
  }

  /** Returns null without a producer id, because each such batch must be appended. */
  private static @Nullable Identity identity(Command command) {
    return switch (command) {
      case Append(var partition, var batch, long expected) ->
          identity(partition, batch, expected, AppendParts.ANY_TERM);
      case AppendInTerm(var partition, var batch, long term) ->
          identity(partition, batch, Append.ANY_OFFSET, term);
      default -> null;
    };
  }

  private static @Nullable Identity identity(
      PartitionId partition, ByteBuffer bytes, long expectedOffset, long term) {
    if (RecordBatch.producerIdAt(bytes, bytes.position()) < 0) {
      return null;
    }
    RecordBatch batch = RecordBatch.headerAt(bytes, bytes.position());
    return new Identity(
        partition,
        batch.producerId(),
        batch.producerEpoch(),
        batch.baseSequence(),
        batch.lastSequence(),
        expectedOffset,
        term);
  }
}
