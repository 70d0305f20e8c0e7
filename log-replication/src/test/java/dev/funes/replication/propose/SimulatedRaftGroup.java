package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.propose.CommandQueue.Pending;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The real {@link SendPolicy} and {@link CommandQueue} between simulated producers and a simulated
 * Raft log. Like Ratis, the log writes entries until none is waiting, and then fsyncs them all.
 */
final class SimulatedRaftGroup {
  /** The default of {@code in-flight-bytes-max}. Further requests wait in their connections. */
  static final int ADMITTED_BYTES_MAX = 16 << 20;

  /** The mean time from a commit until the producer's next request arrives. */
  static final long TURNAROUND_NANOS = 50_000;

  // The steps of CPU time, in the proportions of a profile: a request costs 0.8 ms, an entry 2 ms.
  private static final int REQUEST_STEPS = 2;
  private static final int RESPONSE_STEPS = 2;
  private static final int COMMIT_STEPS = 6;
  private static final int BACKGROUND_STEPS = 4;

  private static final int PRODUCER_ID_POSITION = 43;

  private record Entry(List<Pending> commands, long sentNanos) {}

  /** Its figures count from {@link SimulatedMachine#measure}. */
  final class Producer {
    private final long id = ++producers;
    private final int batchBytes;
    long bytes;
    final LongSummaryStatistics waits = new LongSummaryStatistics();

    private Producer(int batchBytes) {
      this.batchBytes = batchBytes;
    }

    private Pending batch(int partition, Runnable acknowledged) {
      ByteBuffer header =
          ByteBuffer.allocate(RecordBatch.HEADER_BYTES).putLong(PRODUCER_ID_POSITION, id);
      long began = machine.now();
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      var _ =
          outcome.thenRun(() -> {
            if (machine.isMeasuring()) {
              bytes += batchBytes;
              waits.accept(machine.now() - began);
            }
            acknowledged.run();
          });
      var append = new Command.Append(new PartitionId(1, partition), header);
      return new Pending(append, batchBytes, began, outcome);
    }

    private void keepSending(int partition) {
      machine.after(
          machine.around(TURNAROUND_NANOS),
          () -> {
            unadmitted.add(batch(partition, () -> keepSending(partition)));
            pump();
          });
    }

    private void sendEvery(long nanos) {
      Pending next = batch(0, () -> {});
      cpu.run(
          REQUEST_STEPS,
          () -> {
            queue.add(next);
            pump();
          });
      machine.after(machine.around(nanos), () -> sendEvery(nanos));
    }
  }

  private final SimulatedMachine machine;
  private final SimulatedCpu cpu;
  private final CommandQueue queue = new CommandQueue();
  private final SendPolicy policy;
  private final Queue<Pending> unadmitted = new ArrayDeque<>();
  private final Queue<Entry> unwritten = new ArrayDeque<>();
  private boolean writing;
  private long timerNanos;
  private long producers;

  SimulatedRaftGroup(SimulatedMachine machine) {
    this(machine, new SimulatedCpu(machine, 0), () -> false);
  }

  SimulatedRaftGroup(SimulatedMachine machine, SimulatedCpu cpu, BooleanSupplier cpuSaturated) {
    this.cpu = cpu;
    this.machine = machine;
    this.policy =
        new SendPolicy(
            queue,
            ReplicaLimits.DEFAULTS,
            new EntryReservations(machine::now),
            () -> Instant.EPOCH.plusNanos(machine.now()),
            machine::now,
            cpuSaturated);
    // A leader's first command is small, such as the creation of a partition.
    queue.add(new Producer(100).batch(0, () -> {}));
    pump();
  }

  /** Adds a producer that always has this many batches in flight to each partition. */
  Producer saturating(int batchBytes, int inFlight, int partitions) {
    Producer producer = new Producer(batchBytes);
    for (int i = 0; i < inFlight * partitions; i++) {
      producer.keepSending(i % partitions);
    }
    return producer;
  }

  Producer paced(int batchBytes, int perSecond) {
    Producer producer = new Producer(batchBytes);
    producer.sendEvery(1_000_000_000L / perSecond);
    return producer;
  }

  int windowBytes() {
    return policy.windowBytes();
  }

  private void pump() {
    while (!unadmitted.isEmpty() && policy.pendingBytes() < ADMITTED_BYTES_MAX) {
      Pending next = unadmitted.remove();
      queue.add(new Pending(next.command(), next.sizeBytes(), machine.now(), next.outcome()));
    }
    while (policy.isDue()) {
      unwritten.add(new Entry(policy.takeEntry(), machine.now()));
    }
    long pauseNanos = policy.pauseNanos();
    if (pauseNanos > 0 && machine.now() + pauseNanos != timerNanos) {
      timerNanos = machine.now() + pauseNanos;
      machine.after(pauseNanos, this::pump);
    }
    if (!writing && !unwritten.isEmpty()) {
      writing = true;
      write(new ArrayList<>());
    }
  }

  private void write(List<Entry> written) {
    Entry next = unwritten.poll();
    if (next != null) {
      written.add(next);
      machine.write(Pending.sizeBytes(next.commands), () -> write(written));
      return;
    }
    machine.fsync(() -> {
      writing = false;
      cpu.run(BACKGROUND_STEPS, () -> {});
      machine.roundTrip(() -> cpu.run(COMMIT_STEPS, () -> written.forEach(this::commit)));
      pump();
    });
  }

  private void commit(Entry entry) {
    policy.completed(entry.commands, machine.now() - entry.sentNanos, true);
    entry.commands.forEach(
        each -> cpu.run(RESPONSE_STEPS, () -> each.outcome().complete(new Outcome.Done())));
    pump();
  }
}
