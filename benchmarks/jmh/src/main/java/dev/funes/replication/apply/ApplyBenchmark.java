package dev.funes.replication.apply;

import dev.funes.benchmarks.SampleBatches;
import dev.funes.benchmarks.ScratchDirectories;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.LogSettings;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CommandCodec;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.WireFormat;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures applying a committed 1 MiB entry with batches for many partitions, from decoding to the
 * encoded reply, excluding checkpoints. Each iteration starts with empty partitions.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
@SuppressWarnings("NullAway.Init") // JMH calls the method marked Setup before anything else.
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class ApplyBenchmark {
  private static final int ENTRY_BYTES = 1 << 20;
  private static final int PARTITIONS = 16;
  private static final int SEQUENCE_IN_BATCH = 53;
  private static final long TOPIC = 1;

  @Param({"4096", "65536"})
  int batchBytes;

  /** Whether each batch is checked against the sequence of its producer, and recorded there. */
  @Param({"false", "true"})
  boolean idempotent;

  private Path directory;
  private DataGroupState state;
  private ByteBuffer entry;
  private int commandBytes;
  private int recordsPerBatch;
  private int index;
  private int sequence;

  @Setup(Level.Iteration)
  public void prepare() throws IOException {
    directory = ScratchDirectories.create();
    state =
        DataGroupState.restore(
            new RaftGroupId(1),
            directory.resolve("group"),
            new DataGroupState.Context(
                ReplicaLimits.DEFAULTS.withCheckpoints(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2),
                ClusterTime.of(() -> Instant.EPOCH),
                Runnable::run,
                (message, cause) -> {
                  throw new IllegalStateException(message, cause);
                },
                () -> 64,
                () -> false,
                new CatchUp(
                    1L << 30, (_, _) -> {}, () -> new DiskReserve.State(Long.MAX_VALUE, 0, false))),
            _ -> {});
    index = 0;
    sequence = 0;
    List<Command> partitions = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      PartitionId id = new PartitionId(TOPIC, i);
      partitions.add(new Command.PutPartition(id, "benchmark", LogSettings.DEFAULTS));
    }
    state.apply(1, ++index, new DataEntry(0, partitions).encode());
    entry = appends();
  }

  /** One producer for each batch, so that their sequences do not depend on each other. */
  private ByteBuffer appends() {
    List<Command> appends = new ArrayList<>();
    for (int i = 0; i < ENTRY_BYTES / batchBytes; i++) {
      ByteBuffer batch =
          idempotent
              ? SampleBatches.batch(batchBytes, 1000, i)
              : SampleBatches.batch(Compression.NONE, batchBytes, 1000);
      recordsPerBatch = RecordBatch.at(batch, 0).recordCount();
      appends.add(new Command.Append(new PartitionId(TOPIC, i % PARTITIONS), batch));
    }
    commandBytes = CommandCodec.sizeBytes(appends.getFirst());
    return new DataEntry(0, appends).encode();
  }

  @Benchmark
  public ByteBuffer apply() throws IOException {
    if (idempotent) {
      numberBatches();
    }
    return state.apply(1, ++index, entry.asReadOnlyBuffer());
  }

  /** Updates the sequences. This invalidates the checksums, which apply does not verify. */
  private void numberBatches() {
    int batch = DataEntry.HEADER_BYTES + CommandCodec.HEADER_BYTES + WireFormat.PARTITION_BYTES;
    while (batch < entry.limit()) {
      entry.putInt(batch + SEQUENCE_IN_BATCH, sequence);
      batch += commandBytes;
    }
    sequence += recordsPerBatch;
  }

  @TearDown(Level.Iteration)
  public void remove() throws IOException {
    state.abandon();
    ScratchDirectories.delete(directory);
  }
}
