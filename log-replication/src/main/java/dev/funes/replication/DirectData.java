package dev.funes.replication;

import dev.funes.cluster.PartitionId;
import dev.funes.log.DirectWriter;
import dev.funes.log.PartitionLog;
import dev.funes.raft.EntryData;
import dev.funes.record.RecordBatch;
import dev.funes.replication.Command.DirectAppend;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The batches of {@link DirectAppend} commands, which are in the segments and not in the Raft log.
 * The data of an entry is these batches one after the other, headers and all.
 */
final class DirectData implements EntryData {

  private static final Logger LOG = LoggerFactory.getLogger(DirectData.class);

  private final PartitionFiles files;
  private final Function<PartitionId, @Nullable PartitionLog> logs;
  private final DirectWriter writer = new DirectWriter();
  private volatile long firstWritten = Long.MAX_VALUE;

  /**
   * @param partitions the directory of all partitions of the raft group
   * @param logs the partitions that this replica has come to
   */
  DirectData(Path partitions, Function<PartitionId, @Nullable PartitionLog> logs) {
    this.files = new PartitionFiles(partitions);
    this.logs = logs;
  }

  /** Batches back to back in one segment. */
  private record Run(DirectAppend first, int bytes) {

    boolean isFollowedBy(DirectAppend next) {
      return first.partition().equals(next.partition())
          && first.place().plus(bytes).equals(next.place());
    }
  }

  /** Whether this process has written the batches of that index, so that they need no check. */
  boolean hasWritten(long index) {
    return index >= firstWritten;
  }

  @Override
  public void write(long term, long index, ByteBuffer command, ByteBuffer data) throws IOException {
    int at = data.position();
    for (Run run : runs(command)) {
      if (mayWrite(run.first, term)) {
        writer.write(directory(run.first), run.first.place(), data.slice(at, run.bytes));
      }
      at += run.bytes;
    }
    if (firstWritten == Long.MAX_VALUE) {
      firstWritten = index;
    }
  }

  @Override
  public void force() throws IOException {
    writer.force();
  }

  /**
   * What will surely be refused is not written, for its place may belong to others: it was chosen
   * by a leader that did not know, when the entry came into the log, what was there.
   */
  private boolean mayWrite(DirectAppend append, long term) {
    PartitionLog log = logs.apply(append.partition());
    return append.batch().leaderEpoch() == term && (log == null || !log.isTaken(append.place()));
  }

  private static List<Run> runs(ByteBuffer command) {
    List<Run> runs = new ArrayList<>();
    for (DirectAppend each : appends(command)) {
      int bytes = each.batch().sizeBytes();
      Run last = runs.isEmpty() ? null : runs.getLast();
      if (last != null && last.isFollowedBy(each)) {
        runs.set(runs.size() - 1, new Run(last.first, last.bytes + bytes));
      } else {
        runs.add(new Run(each, bytes));
      }
    }
    return runs;
  }

  private Path directory(DirectAppend append) {
    return files.directory(append.partition(), append.topicName());
  }

  @Override
  public ByteBuffer read(ByteBuffer command) {
    List<DirectAppend> appends = appends(command);
    ByteBuffer data =
        ByteBuffer.allocate(appends.stream().mapToInt(each -> each.batch().sizeBytes()).sum());
    appends.forEach(each -> read(each, data));
    return data.flip();
  }

  /** The batch of a command, as it was written. */
  ByteBuffer read(DirectAppend append) {
    ByteBuffer batch = ByteBuffer.allocate(append.batch().sizeBytes());
    read(append, batch);
    return batch.flip();
  }

  /**
   * Of what is not there any more, or damaged, there is the header and then zeros: whoever comes to
   * it notices, and gets it from another replica, if it is still there.
   */
  private void read(DirectAppend append, ByteBuffer into) {
    int start = into.position();
    if (!isThere(append, into)) {
      // Trimmed, damaged, or, mostly, refused: then others were written over it.
      LOG.debug(
          "a batch of {} at offset {} is not there any more as it was written",
          append.partition(),
          append.batch().baseOffset());
      into.put(start, new byte[append.batch().sizeBytes()]);
      into.put(start, append.header(), append.header().position(), RecordBatch.HEADER_BYTES);
      into.position(start + append.batch().sizeBytes());
    }
  }

  private boolean isThere(DirectAppend append, ByteBuffer into) {
    try {
      return DirectWriter.read(directory(append), append.place(), append.batch(), into);
    } catch (IOException e) {
      LOG.warn("a batch of {} cannot be read for another node", append.partition(), e);
      return false;
    }
  }

  /** None of an entry that makes no sense: it is skipped when it is applied. */
  private static List<DirectAppend> appends(ByteBuffer command) {
    List<DirectAppend> appends = new ArrayList<>();
    try {
      for (Command each : Entry.decode(command).commands()) {
        if (each instanceof DirectAppend direct) {
          appends.add(direct);
        }
      }
    } catch (MalformedEntryException | UnknownCommandException e) {
      LOG.debug("an entry makes no sense", e);
    }
    return appends;
  }
}
