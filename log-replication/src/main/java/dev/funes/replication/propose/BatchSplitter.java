package dev.funes.replication.propose;

import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.AppendCopies;
import dev.funes.replication.command.Command.AppendInTerm;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Command.BatchPart;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Splits appends that are too large for one Raft entry into parts. Thread-safe. */
public final class BatchSplitter {
  /** With their framing, a whole number of parts fills an entry. */
  static final int PART_BYTES = (256 << 10) - 64;

  private final AtomicLong lastBatchId = new AtomicLong();

  BatchSplitter() {}

  /** True if the command is an append that must be split. */
  public static boolean isLarge(Command command) {
    return switch (command) {
      case Append append -> append.batch().remaining() > RecordBatch.UNSPLIT_BYTES_MAX;
      case AppendInTerm append -> append.batch().remaining() > RecordBatch.UNSPLIT_BYTES_MAX;
      case AppendCopies append -> append.batches().remaining() > RecordBatch.UNSPLIT_BYTES_MAX;
      default -> false;
    };
  }

  /** Returns the parts of a large append, and last the command that has its outcome. */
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
      default -> throw new IllegalArgumentException("expected an append, was " + large);
    };
  }

  private static List<Command> split(ByteBuffer batch, AppendParts last) {
    List<Command> commands = new ArrayList<>();
    for (int at = 0; at < batch.remaining(); at += PART_BYTES) {
      int bytes = Math.min(PART_BYTES, batch.remaining() - at);
      commands.add(new BatchPart(last.batchId(), at, batch.slice(batch.position() + at, bytes)));
    }
    commands.add(last);
    return commands;
  }
}
