package dev.funes.raft.ratis;

import dev.funes.raft.EntryData;
import dev.funes.raft.StageTimes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/** Ratis' way to the {@link EntryData} of one raft group. */
final class DataBesideLog implements StateMachine.DataApi {

  /** Data that is made durable together, in bytes, once there is as much of it. */
  private static final int TOGETHER_BYTES = 4 << 20;

  /** How long an entry without its data may keep a follower waiting; some elections fit into it. */
  static final long WITHHELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** What becomes of a failure: the node stops. */
  @FunctionalInterface
  interface Failures {
    RuntimeException stop(String what, Throwable cause);
  }

  private final EntryData data;
  private final Failures failures;
  private final StageTimes times;
  private final LongSupplier committedIndex;
  private final LongSupplier nanos;
  private final int fileBytesMax;
  private final AtomicLong fileBytes = new AtomicLong();

  /** Entries that are in the Raft log, so that followers may be sent them, but not written yet. */
  private final Map<Long, LogEntryProto> unwritten = new ConcurrentHashMap<>();

  /** The same, in the order in which the Raft log writes its entries. */
  private final Queue<Write> queue = new ConcurrentLinkedQueue<>();

  private volatile CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);

  // When an entry was withheld first and last, without a long break between. Guarded by this.
  private long withheldFirstNanos;
  private long withheldLastNanos;

  /**
   * @param fileBytesMax see {@link #isFileFull}
   * @param committedIndex the last Raft index that this node knows to be committed
   */
  DataBesideLog(
      EntryData data,
      int fileBytesMax,
      LongSupplier committedIndex,
      LongSupplier nanos,
      StageTimes times,
      Failures failures) {
    this.times = times;
    this.committedIndex = committedIndex;
    this.nanos = nanos;
    this.withheldLastNanos = nanos.getAsLong() - WITHHELD_NANOS_MAX;
    this.data = data;
    this.failures = failures;
    this.fileBytesMax = fileBytesMax;
  }

  /**
   * Whether it is time for another file of the Raft log: its entries have as much data beside it as
   * a file may have bytes. Ratis does not count that, and what of the Raft log is not needed any
   * more goes by whole files. Says so once.
   */
  boolean isFileFull() {
    return fileBytes.get() >= fileBytesMax && fileBytes.getAndSet(0) > 0;
  }

  /** See {@link EntryData#leaderCommitted}. */
  void leaderCommitted(long index) {
    data.leaderCommitted(index);
  }

  /** The files of the state are about to be exchanged: nothing is written until {@link #goOn}. */
  void pause() {
    settled = new CompletableFuture<>();
  }

  void goOn() {
    settled.complete(null);
  }

  /**
   * Called under the lock of the Raft log. The thread that writes the Raft log waits for the
   * result, so it is that thread that writes, and at once what it will come to next.
   */
  @Override
  public CompletableFuture<?> write(LogEntryProto entry, @Nullable TransactionContext context) {
    unwritten.put(entry.getIndex(), entry);
    Write write = new Write(entry);
    queue.add(write);
    return write;
  }

  /** Writes the data of an entry, and of those behind it that are there already. */
  private void writeFrom(Write first) {
    while (queue.peek() != first) {
      queue.remove().done(); // The Raft log begins anew behind a checkpoint, and has let them go.
    }
    List<Write> together = new ArrayList<>();
    long bytes = 0;
    for (Write next = first; next != null && bytes < TOGETHER_BYTES; next = queue.peek()) {
      next.write();
      bytes += next.entry.getSerializedSize();
      together.add(queue.remove());
    }
    try {
      long startNanos = System.nanoTime();
      data.force();
      times.ended(StageTimes.Stage.SEGMENT_FSYNC, startNanos);
    } catch (IOException | RuntimeException | Error e) {
      throw failures.stop("cannot fsync the data of index " + first.entry.getIndex(), e);
    }
    fileBytes.addAndGet(bytes);
    together.forEach(Write::done);
  }

  private final class Write extends CompletableFuture<Void> {

    private final LogEntryProto entry;

    Write(LogEntryProto entry) {
      this.entry = entry;
    }

    @Override
    public @Nullable Void get(long timeout, TimeUnit unit) {
      if (!isDone()) {
        settled.join();
        writeFrom(this);
      }
      return null;
    }

    private void write() {
      StateMachineLogEntryProto logged = entry.getStateMachineLogEntry();
      try {
        data.write(
            entry.getTerm(),
            entry.getIndex(),
            logged.getLogData().asReadOnlyByteBuffer(),
            ByteStrings.chunks(logged.getStateMachineEntry().getStateMachineData()));
      } catch (IOException | RuntimeException | Error e) {
        throw failures.stop("cannot write the data of index " + entry.getIndex(), e);
      }
    }

    private void done() {
      unwritten.remove(entry.getIndex(), entry);
      complete(null);
    }
  }

  /**
   * For a follower. Until the entry is written, and mostly until it is applied, it is in memory.
   */
  @Override
  public CompletableFuture<ByteString> read(
      LogEntryProto entry, @Nullable TransactionContext context) {
    ByteString known = data(unwritten.get(entry.getIndex()), entry.getTerm());
    if (known.isEmpty() && context != null) {
      known = data(context.getLogEntry(), entry.getTerm());
    }
    if (known.isEmpty()) {
      ByteBuffer command = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
      EntryData.Found found = data.read(entry.getTerm(), command);
      if (!found.whole() && !isCommitted(entry.getIndex())) {
        return withhold(entry.getIndex());
      }
      known = UnsafeByteOperations.unsafeWrap(found.bytes());
    }
    return CompletableFuture.completedFuture(known);
  }

  private boolean isCommitted(long index) {
    return index <= data.committedIndex() || index <= committedIndex.getAsLong();
  }

  /**
   * No follower may help to commit an entry of whose data it has got a stand-in: perhaps nobody has
   * the data. Ratis gives up waiting and asks again. Either those who have it commit the entry
   * meanwhile, or this node makes way for a leader whose Raft log is without it.
   */
  private synchronized CompletableFuture<ByteString> withhold(long index) {
    long now = nanos.getAsLong();
    if (now - withheldLastNanos >= WITHHELD_NANOS_MAX) {
      withheldFirstNanos = now;
    }
    withheldLastNanos = now;
    if (now - withheldFirstNanos >= WITHHELD_NANOS_MAX) {
      throw failures.stop(
          "cannot become leader",
          new IOException(
              "the batches of index "
                  + index
                  + " are missing from its segments, and no majority has confirmed them; restart this node when the other replicas are running"));
    }
    return new CompletableFuture<>();
  }

  private static ByteString data(@Nullable LogEntryProto entry, long term) {
    return entry == null || entry.getTerm() != term
        ? ByteString.EMPTY
        : entry.getStateMachineLogEntry().getStateMachineEntry().getStateMachineData();
  }
}
