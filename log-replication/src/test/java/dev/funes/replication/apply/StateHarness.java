package dev.funes.replication.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionLog.Fetch.Batches;
import dev.funes.raft.TermIndexed;
import dev.funes.record.RecordBatch;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One replica's state of a data Raft group, with a manual clock and checkpoint executor. The Raft
 * log is a list in which index i holds entry i.
 */
public final class StateHarness {

  private final Path directory;
  private final long checkpointBytes;
  public final Deque<Runnable> background = new ArrayDeque<>();
  public final List<String> fatal = new ArrayList<>();
  public final AtomicLong nowMillis = new AtomicLong(5_000_000);
  public DataGroupState state;
  public boolean diskIsShort;

  public StateHarness(Path directory, long checkpointBytes) throws IOException {
    this.directory = directory;
    this.checkpointBytes = checkpointBytes;
    this.state = open();
  }

  private DataGroupState open() throws IOException {
    InstantSource clock = () -> java.time.Instant.ofEpochMilli(nowMillis.get());
    return DataGroupState.restore(
        new RaftGroupId(1),
        directory,
        new DataGroupState.Context(
            ReplicaLimits.DEFAULTS.withCheckpoints(checkpointBytes, Long.MAX_VALUE / 2),
            ClusterTime.of(clock),
            background::add,
            (message, _) -> fatal.add(message),
            () -> 2,
            () -> diskIsShort,
            new CatchUp(
                1L << 30,
                (message, _) -> fatal.add(message),
                () -> new DiskReserve.State(Long.MAX_VALUE, 0, false))),
        _ -> {});
  }

  public EntryReply apply(int index, DataEntry entry) throws IOException {
    ByteBuffer reply = state.apply(3, index, entry.encode().asReadOnlyBuffer());
    return EntryReply.decode(reply);
  }

  /** Simulates a crash: pending checkpoints are lost, and data without an fsync may survive. */
  public void crash() throws IOException {
    background.clear();
    state.abandon();
    state = open();
  }

  /** Closes the state without a checkpoint. */
  public void abandon() {
    state.abandon();
  }

  public void closeAndReopen() throws IOException {
    state.close();
    background.clear();
    state = open();
  }

  public void finishCheckpoints() {
    while (!background.isEmpty()) {
      background.removeFirst().run();
    }
  }

  /** Index of the first entry that Raft would apply after a restart. */
  public int resumesAt() {
    TermIndexed latest = state.latestCheckpoint();
    return (int) latest.index() + 1;
  }

  /** Everything that has to be the same on every replica. */
  public Map<String, String> fingerprint() {
    Map<String, String> prints = new TreeMap<>();
    Collection<LocalPartitions.Partition> all = state.partitions().all();
    for (LocalPartitions.Partition each : all) {
      PartitionLog log = each.log();
      prints.put(
          each.topicName() + " " + each.id(),
          log.logStartOffset() + " to " + log.endOffset() + " " + log.digest());
    }
    prints.put("keyed", state.keyed().digest().hex());
    return prints;
  }

  public PartitionLog log(PartitionId id) {
    PartitionLog log = state.partitions().log(id);
    if (log == null) {
      throw new AssertionError("no partition " + id);
    }
    return log;
  }

  /** The values of all records that may be read. */
  public static List<String> values(PartitionLog log) {
    List<String> values = new ArrayList<>();
    long offset = log.logStartOffset();
    while (log.fetch(offset, 1 << 20) instanceof Batches found) {
      for (RecordBatch batch : RecordBatch.split(found.bytes())) {
        for (var each : batch.records(1 << 20)) {
          if (each.offset() >= offset) {
            values.add(new String(Objects.requireNonNull(each.value()), UTF_8));
          }
        }
      }
      offset = found.nextOffset();
    }
    return values;
  }
}
