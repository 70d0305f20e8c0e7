package dev.funes.replication.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.record.Compression;
import dev.funes.record.Filler;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.apply.CompactionProgress;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CompactionCommand;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.Outcome;
import dev.funes.time.Moment;
import dev.funes.transaction.AbortedTransaction;
import dev.funes.transaction.TransactionEnd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One compacted partition on real replica states, with a list for the Raft log and a manual clock.
 * Every replica applies each entry at once, and must return the same outcome.
 */
final class SimulatedGroup implements PassHost, AutoCloseable {
  static final PartitionId ID = new PartitionId(1, 0);
  static final long SEGMENT_MILLIS = 1_000;

  final List<StateHarness> replicas = new ArrayList<>();
  final List<Long> reportedCorrupt = new ArrayList<>();
  Consumer<CompactionCommand> beforeProposal = _ -> {};
  int keyMapBytes = 1 << 20;
  boolean grown;
  Predicate<byte[]> hasValueElsewhere = _ -> false;
  long availableBytes = Long.MAX_VALUE;
  long nowMillis = 1_000_000;
  int term = 1;
  int leader;

  private final Path directory;
  private final List<Logged> raftLog = new ArrayList<>();
  private final Map<String, String> configs =
      new HashMap<>(Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0"));

  private record Logged(int term, DataEntry entry, EntryReply reply) {}

  SimulatedGroup(Path directory, int replicaCount, long checkpointBytes) throws IOException {
    this.directory = directory;
    for (int i = 0; i < replicaCount; i++) {
      replicas.add(new StateHarness(directory.resolve("replica-" + i), checkpointBytes));
    }
    retainFor(LogSettings.UNLIMITED);
  }

  void configure(String key, Object value) {
    configs.put(key, value.toString());
  }

  void retainFor(long millis) {
    commit(
        new Command.PutPartition(
            ID, "t", new LogSettings(LogSettings.SEGMENT_BYTES_MIN, SEGMENT_MILLIS, millis, -1)));
  }

  Outcome commit(Command command) {
    DataEntry entry = new DataEntry(nowMillis, List.of(command));
    List<EntryReply> replies =
        replicas.stream().map(replica -> apply(replica, term, raftLog.size(), entry)).toList();
    assertThat(replies).containsOnly(replies.getFirst());
    raftLog.add(new Logged(term, entry, replies.getFirst()));
    return replies.getFirst().outcomes().getFirst();
  }

  private static EntryReply apply(StateHarness replica, int term, int index, DataEntry entry) {
    try {
      return EntryReply.decode(replica.state.apply(term, index, entry.encode().asReadOnlyBuffer()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Restarts a replica, which must get the same outcomes when it applies the Raft log again. */
  void restart(int number, boolean crash) {
    StateHarness replica = replicas.get(number);
    try {
      if (crash) {
        replica.crash();
      } else {
        replica.closeAndReopen();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (int index = replica.resumesAt(); index < raftLog.size(); index++) {
      Logged logged = raftLog.get(index);
      assertThat(apply(replica, logged.term, index, logged.entry)).isEqualTo(logged.reply);
    }
  }

  /** A batch of records such as "key=value", "key" for a tombstone, or "=value" without a key. */
  static ByteBuffer batch(Compression compression, String... records) {
    RecordBatchBuilder builder = new RecordBatchBuilder(compression, 1 << 22);
    for (String record : records) {
      String[] parts = record.split("=", 2);
      builder.append(
          record.length(),
          parts[0].isEmpty() ? null : parts[0].getBytes(UTF_8),
          parts.length == 1 ? null : parts[1].getBytes(UTF_8),
          List.of());
    }
    return builder.build();
  }

  long append(ByteBuffer batch) {
    return ((Outcome.Appended) commit(new Command.Append(ID, batch))).baseOffset();
  }

  /** Appends one batch, and lets its segment reach the age at which it is closed. */
  void appendSegment(String... records) {
    append(batch(Compression.NONE, records));
    nowMillis += SEGMENT_MILLIS;
  }

  /** Begins a transaction of a new producer with one batch. */
  long begin(long producerId, ByteBuffer batch) {
    commit(new Command.OpenSlot(ID, "id-" + producerId, producerId, (short) 0, 1));
    return append(RecordBatch.at(batch, 0).withTransaction(producerId, (short) 0, 0));
  }

  void end(long producerId, boolean commit) {
    commit(new Command.CloseSlot(ID, new TransactionEnd(producerId, (short) 0, 1, commit)));
  }

  StateHarness leader() {
    return replicas.get(leader);
  }

  CompactionProgress progress() {
    return CompactionProgress.read(leader().state.keyed(), ID);
  }

  PassPlan plan() {
    return PassPlan.of(
        new Topic("t", 1, 1, log().settings(), configs, grown),
        progress(),
        log(),
        nowMillis,
        Moment.at(nowMillis)::isAhead);
  }

  CompactionPass.Result run(PassPlan plan) throws IOException {
    return CompactionPass.run(
        this, plan, directory.resolve("compaction.tmp"), keyMapBytes, hasValueElsewhere);
  }

  /** Runs passes until none is due, and returns their number. */
  int compact() throws IOException {
    int passes = 0;
    for (PassPlan plan = plan(); plan.isDue(); plan = plan()) {
      run(plan);
      assertThat(++passes).as("passes").isLessThan(1_000);
    }
    return passes;
  }

  /** The leader's batches, after checking that they form a chain. */
  List<RecordBatch> batches() {
    List<RecordBatch> batches = new ArrayList<>();
    long offset = log().logStartOffset();
    while (log().stored(offset, 1 << 20) instanceof PartitionLog.Fetch.Batches found) {
      for (RecordBatch batch : RecordBatch.split(found.bytes())) {
        assertThat(batches.isEmpty() || batch.baseOffset() == offset).isTrue();
        batches.add(batch);
        offset = batch.nextOffset();
      }
    }
    assertThat(offset).isEqualTo(log().endOffset());
    return batches;
  }

  /** What a consumer that reads committed records gets, as "offset:record". */
  List<String> records() {
    List<String> records = new ArrayList<>();
    for (RecordBatch batch : batches()) {
      if (batch.isControl() || Filler.is(batch) || (batch.isTransactional() && isAborted(batch))) {
        continue;
      }
      for (LogRecord record : batch.records(RecordBatch.UNCOMPRESSED_BYTES_MAX)) {
        String text =
            (record.key() == null ? "" : new String(record.key(), UTF_8))
                + (record.value() == null ? "" : "=" + new String(record.value(), UTF_8));
        assertThat(record.timestampMillis()).isEqualTo(text.length());
        // After a trim, both offsets can lie inside a batch.
        if (record.offset() >= log().logStartOffset() && record.offset() < log().stableOffset()) {
          records.add(record.offset() + ":" + text);
        }
      }
    }
    return records;
  }

  private boolean isAborted(RecordBatch batch) {
    return aborted(batch.baseOffset(), batch.nextOffset()).stream()
        .anyMatch(each -> each.producerId() == batch.producerId());
  }

  void assertEqualReplicas() {
    for (StateHarness replica : replicas) {
      assertThat(replica.fatal).isEmpty();
      assertThat(replica.fingerprint()).isEqualTo(leader().fingerprint());
    }
  }

  @Override
  public PartitionId partition() {
    return ID;
  }

  @Override
  public PartitionLog log() {
    return leader().log(ID);
  }

  @Override
  public List<AbortedTransaction> aborted(long from, long to) {
    return leader().state.slots().aborted(ID, from, to);
  }

  @Override
  public void read(int bytes) {}

  @Override
  public void requireDiskSpace(long bytes) {
    if (bytes > availableBytes) {
      throw PassStopped.failed("no room");
    }
  }

  @Override
  public CompletableFuture<Outcome> propose(CompactionCommand command) {
    beforeProposal.accept(command);
    return CompletableFuture.completedFuture(commit(command));
  }

  @Override
  public void corrupt(long offset) {
    reportedCorrupt.add(offset);
  }

  @Override
  public void close() {
    replicas.forEach(StateHarness::abandon);
  }
}
