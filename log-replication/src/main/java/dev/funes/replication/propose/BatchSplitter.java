package dev.funes.replication.propose;

import dev.funes.record.RecordBatch;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.AppendShared.InParts;
import dev.funes.replication.command.AppendShared.Inline;
import dev.funes.replication.command.AppendShared.Target;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.AppendCopies;
import dev.funes.replication.command.Command.AppendInTerm;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Command.BatchPart;
import dev.funes.replication.command.CommandCodec;
import dev.funes.replication.command.IdCommand.AppendCopiesWithIds;
import dev.funes.replication.command.IdCommand.AppendWithIds;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.propose.CommandQueue.Pending;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Splits appends that are too large for one Raft entry into parts. Thread-safe. */
public final class BatchSplitter {
  /** With their framing, a whole number of parts fills an entry. */
  static final int PART_BYTES = (256 << 10) - 64;

  /** What one command may write to segments, so that others do not wait long for apply. */
  static final int WRITTEN_BYTES_MAX = 16 << 20;

  private final AtomicLong lastBatchId = new AtomicLong();

  BatchSplitter() {}

  /** True if the command is an append that must be split. */
  public static boolean isLarge(Command command) {
    return switch (command) {
      case Append append -> append.batch().remaining() > RecordBatch.UNSPLIT_BYTES_MAX;
      case AppendInTerm append -> append.batch().remaining() > RecordBatch.UNSPLIT_BYTES_MAX;
      case AppendWithIds append -> isLarge(append.records());
      case AppendCopiesWithIds append -> isLarge(append.records());
      case AppendCopies append -> append.batches().remaining() > RecordBatch.UNSPLIT_BYTES_MAX;
      case AppendShared shared ->
          shared.writtenBytes() > WRITTEN_BYTES_MAX
              || CommandCodec.sizeBytes(shared) > RecordBatch.UNSPLIT_BYTES_MAX;
      default -> false;
    };
  }

  private static boolean isLarge(AppendShared.Records records) {
    return records instanceof Inline(ByteBuffer batch)
        && batch.remaining() > RecordBatch.UNSPLIT_BYTES_MAX;
  }

  /** Returns the parts of a large append, and then the commands that use them. */
  List<Command> split(Command large) {
    long id = lastBatchId.incrementAndGet();
    return switch (large) {
      case Append(var partition, ByteBuffer batch, long expected) ->
          split(
              batch,
              new AppendParts(partition, id, batch.remaining(), expected, AppendParts.ANY_TERM));
      case AppendInTerm(var partition, ByteBuffer batch, long term) ->
          split(batch, new AppendParts(partition, id, batch.remaining(), Append.ANY_OFFSET, term));
      case AppendCopies(var partition, ByteBuffer batches, long expected, var ages) ->
          split(
              batches,
              new AppendParts(
                  partition, id, batches.remaining(), expected, AppendParts.ANY_TERM, ages));
      case AppendWithIds append when append.records() instanceof Inline(ByteBuffer batch) ->
          split(batch, id, append::withRecords);
      case AppendCopiesWithIds append when append.records() instanceof Inline(ByteBuffer batch) ->
          split(batch, id, append::withRecords);
      case AppendShared(Inline(ByteBuffer batch), List<Target> targets) ->
          split(batch, id, targets);
      default -> throw new IllegalArgumentException("expected an append, was " + large);
    };
  }

  private static List<Command> split(ByteBuffer batch, long id, Function<InParts, Command> user) {
    List<Command> commands = parts(batch, id);
    commands.add(user.apply(new InParts(id, batch.remaining(), true)));
    return commands;
  }

  /** Combines the outcomes of the commands that {@link #split} has returned. */
  static CompletableFuture<Outcome> outcome(List<Pending> commands) {
    List<CompletableFuture<Outcome>> appends =
        commands.stream()
            .filter(each -> !(each.command() instanceof BatchPart))
            .map(Pending::outcome)
            .toList();
    return appends.size() == 1
        ? appends.getFirst().copy()
        : CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new))
            .thenApply(_ -> combine(appends.stream().map(CompletableFuture::join).toList()));
  }

  private static Outcome combine(List<Outcome> outcomes) {
    List<Outcome.Applied> all = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      if (!(outcome instanceof Outcome.Each(List<Outcome.Applied> some))) {
        return outcomes.stream().allMatch(outcome::equals)
            ? outcome
            : new Outcome.UnknownOutcome("only some of the batches were appended");
      }
      all.addAll(some);
    }
    return new Outcome.Each(all);
  }

  private static List<Command> split(ByteBuffer batch, long id, List<Target> targets) {
    List<Command> commands = parts(batch, id);
    for (int from = 0, to = 0; from < targets.size(); from = to) {
      long bytes = targets.get(to++).sizeBytes();
      while (to < targets.size() && bytes + targets.get(to).sizeBytes() <= WRITTEN_BYTES_MAX) {
        bytes += targets.get(to++).sizeBytes();
      }
      InParts records = new InParts(id, batch.remaining(), to == targets.size());
      commands.add(new AppendShared(records, targets.subList(from, to)));
    }
    return commands;
  }

  private static List<Command> split(ByteBuffer batch, AppendParts last) {
    List<Command> commands = parts(batch, last.batchId());
    commands.add(last);
    return commands;
  }

  private static List<Command> parts(ByteBuffer batch, long id) {
    List<Command> commands = new ArrayList<>();
    for (int at = 0; at < batch.remaining(); at += PART_BYTES) {
      int bytes = Math.min(PART_BYTES, batch.remaining() - at);
      commands.add(new BatchPart(id, at, batch.slice(batch.position() + at, bytes)));
    }
    return commands;
  }
}
