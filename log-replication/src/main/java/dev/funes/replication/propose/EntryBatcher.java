package dev.funes.replication.propose;

import dev.funes.raft.FutureDeadlines;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.StageTimes;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.raft.SubmissionOutcome.Committed;
import dev.funes.raft.SubmissionOutcome.NotLeader;
import dev.funes.raft.SubmissionOutcome.Rejected;
import dev.funes.raft.SubmissionOutcome.Unknown;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CommandCodec;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Busy;
import dev.funes.replication.command.Outcome.UnknownOutcome;
import dev.funes.replication.propose.CommandQueue.Pending;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Makes Raft entries of what many clients propose to one raft group.
 *
 * <p>An idle batcher sends at once. While entries are in flight it gathers, and sends when an entry
 * is full or when one of those in flight is answered: so entries grow with the load, by themselves.
 * When a full entry's worth of bytes is in flight, only small commands follow: more would not make
 * the raft group quicker, and whoever comes next would wait for all of it. The {@link CommandQueue}
 * says whose turn it is. Under bulk load, {@link RefillWait} makes entries fewer and larger.
 *
 * <p>The raft groups of a node share its disk and its processors. So while others append little,
 * large appends hold back: {@link BulkThrottle}.
 *
 * <p>One thread at a time sends, which keeps the order. It is the batcher's own, or, when there is
 * nothing to gather, the one that brings an append: it saves waking another.
 *
 * <p>Any thread may propose. Futures complete on the apply thread of the raft group, on a timer
 * thread, or in {@link #close}: what hangs on them must be quick and must not block.
 */
public final class EntryBatcher implements AutoCloseable {

  public static final long BUSY_RETRY_MILLIS = 100;
  static final int COMMAND_BYTES_MAX = RaftSettings.COMMAND_BYTES_MAX - DataEntry.HEADER_BYTES;

  /** How long a command waits for the one that its sender says follows it. */
  private static final long FOLLOWING_NANOS_MAX = 1_000_000;

  /** More than that is not copied on the thread of a connection. */
  private static final long PASSED_BYTES_MAX = 128 << 10;

  private final ProposalSink proposals;
  private final InstantSource clock;
  private final ReplicaLimits limits;
  private final StageTimes times;
  private final Thread sender;
  private final FutureDeadlines<Outcome> deadlines;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final CommandQueue queue = new CommandQueue();
  private final BulkThrottle bulkThrottle;
  private final RefillWait refill;
  private long pendingBytes; // Invariant: those of the queue and of the entries in flight.
  private int entriesInFlight;
  private boolean sending; // by one thread at a time, which keeps the order
  private boolean answeredSinceSent;
  private boolean smallFollowed; // the entries in flight, since the last answer
  private boolean oneFollows; // behind the last in the queue, at once
  private boolean closed;
  private int pauses;

  public EntryBatcher(
      String name,
      ProposalSink proposals,
      InstantSource clock,
      ReplicaLimits limits,
      BulkThrottle bulkThrottle,
      StageTimes times) {
    this(name, proposals, clock, limits, bulkThrottle, times, new RefillWait(System::nanoTime));
  }

  EntryBatcher(
      String name,
      ProposalSink proposals,
      InstantSource clock,
      ReplicaLimits limits,
      BulkThrottle bulkThrottle,
      StageTimes times,
      RefillWait refill) {
    this.times = times;
    this.refill = refill;
    this.proposals = proposals;
    this.clock = clock;
    this.limits = limits;
    this.bulkThrottle = bulkThrottle;
    this.deadlines =
        new FutureDeadlines<>(
            limits.proposalMillisMax(),
            () -> new UnknownOutcome("no response within " + limits.proposalMillisMax() + " ms"));
    this.sender = Thread.ofPlatform().daemon().name("funes-propose-" + name).start(this::run);
  }

  /**
   * Queues a command.
   *
   * @throws IllegalArgumentException when a text in the command is too long to be encoded
   */
  CompletableFuture<Outcome> propose(Command command) {
    return propose(command, false);
  }

  /**
   * Queues a command.
   *
   * @param oneFollows another one comes at once, to go into the same entry
   * @throws IllegalArgumentException when a text in the command is too long to be encoded
   */
  public CompletableFuture<Outcome> propose(Command command, boolean oneFollows) {
    int sizeBytes = CommandCodec.sizeBytes(command);
    if (sizeBytes > COMMAND_BYTES_MAX) {
      return CompletableFuture.completedFuture(
          new Outcome.Invalid(
              "a command must have at most " + COMMAND_BYTES_MAX + " bytes, has " + sizeBytes));
    }
    Pending pending = new Pending(command, sizeBytes, System.nanoTime(), new CompletableFuture<>());
    List<Pending> passed = List.of();
    lock.lock();
    try {
      if (closed) {
        return CompletableFuture.completedFuture(new Outcome.NotLeader(null, false));
      }
      if (pendingBytes + sizeBytes > limits.pendingBytesMax()) {
        return CompletableFuture.completedFuture(new Busy(BUSY_RETRY_MILLIS));
      }
      queue.add(pending);
      pendingBytes += sizeBytes;
      this.oneFollows = oneFollows;
      if (command instanceof Command.Append && mayPass()) {
        passed = gather();
      } else if (isDue()) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
    if (!passed.isEmpty()) {
      send(passed);
    }
    return deadlines.watch(pending.outcome());
  }

  /** Answers what was not sent yet, and so is surely not written. */
  public void refuseQueued(Outcome answer) {
    List<Pending> refused = new ArrayList<>();
    lock.lock();
    try {
      pendingBytes -= queue.bytes();
      while (!queue.isEmpty()) {
        refused.addAll(queue.take(Long.MAX_VALUE));
      }
    } finally {
      lock.unlock();
    }
    refused.forEach(pending -> pending.outcome().complete(answer));
  }

  /** Sends no entry until the matching {@link #resume}. Commands are still queued. */
  public void pause() {
    changePauses(1);
  }

  public void resume() {
    changePauses(-1);
  }

  private void changePauses(int change) {
    lock.lock();
    try {
      pauses += change;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits during a pause until no entry is in flight. Returns false if the time ran out. */
  public boolean awaitIdle(long millisMax) throws InterruptedException {
    lock.lock();
    try {
      long leftNanos = TimeUnit.MILLISECONDS.toNanos(millisMax);
      while (entriesInFlight > 0 && leftNanos > 0) {
        leftNanos = changed.awaitNanos(leftNanos);
      }
      return entriesInFlight == 0;
    } finally {
      lock.unlock();
    }
  }

  /** Bytes that wait or are in flight. */
  public long pendingBytes() {
    lock.lock();
    try {
      return pendingBytes;
    } finally {
      lock.unlock();
    }
  }

  /** Whether the caller may send what is queued: nothing is under way. */
  private boolean mayPass() {
    return isDue() && !oneFollows && entriesInFlight == 0 && queue.bytes() <= PASSED_BYTES_MAX;
  }

  private boolean isDue() {
    if (pauses > 0 || sending || entriesInFlight >= limits.entriesInFlightMax()) {
      return false;
    }
    if (onlySmallMayFollow()) {
      return queue.hasSmall() && !smallFollowed;
    }
    return !queue.isEmpty()
        && (queue.bytes() >= entryBytesMax()
            || ((entriesInFlight == 0 || answeredSinceSent) && !awaitsRefill()));
  }

  private boolean awaitsRefill() {
    return !queue.hasSmall() && refill.remainingNanos(queue.bytes()) > 0;
  }

  /** For how long a timer may hold back the next entry; 0 or less if none does. */
  private long pauseNanos() {
    long throttled = bulkThrottle.pauseNanos();
    return throttled > 0 ? throttled : refill.remainingNanos(0);
  }

  private boolean onlySmallMayFollow() {
    return pendingBytes - queue.bytes() >= entryBytesMax() || bulkThrottle.pauseNanos() > 0;
  }

  private int entryBytesMax() {
    return bulkThrottle.entryBytesMax(limits.entryBytesMax());
  }

  private void run() {
    while (true) {
      List<Pending> gathered;
      lock.lock();
      try {
        awaitDue();
        awaitFollowing();
        if (closed) {
          return;
        }
        gathered = isDue() ? gather() : List.of(); // Another thread may have sent it meanwhile.
      } finally {
        lock.unlock();
      }
      if (!gathered.isEmpty()) {
        send(gathered);
      }
    }
  }

  private void awaitDue() {
    try {
      while (!closed) {
        // Read before isDue reads it again: nobody signals the end of the pause.
        long pauseNanos = pauseNanos();
        if (isDue()) {
          return;
        }
        if (pauseNanos > 0) {
          changed.awaitNanos(pauseNanos);
        } else {
          changed.awaitUninterruptibly();
        }
      }
    } catch (InterruptedException e) {
      // The thread is the batcher's own: it looks again at what is due, and goes on.
    }
  }

  private void awaitFollowing() {
    try {
      long left = FOLLOWING_NANOS_MAX;
      while (oneFollows && !closed && left > 0) {
        left = changed.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    oneFollows = false;
  }

  /** Takes the next entry from the queue; when it is not empty, the caller must send it. */
  private List<Pending> gather() {
    List<Pending> gathered = new ArrayList<>();
    boolean smallOnly = onlySmallMayFollow();
    // Entries of small commands never load the raft group alone: the large ones would wait for
    // ever.
    int bytesMax =
        entryBytesMax() / (smallOnly ? limits.entriesInFlightMax() : 1) - DataEntry.HEADER_BYTES;
    while (gathered.isEmpty() && (smallOnly ? queue.hasSmall() : !queue.isEmpty())) {
      for (Pending next : smallOnly ? queue.takeSmall(bytesMax) : queue.take(bytesMax)) {
        if (next.outcome().isDone()) {
          pendingBytes -= next.sizeBytes(); // its time was up while it waited
        } else {
          gathered.add(next);
        }
      }
    }
    if (!gathered.isEmpty()) {
      sending = true;
      refill.sent();
      entriesInFlight++;
      answeredSinceSent = false;
      smallFollowed = smallOnly;
    }
    return gathered;
  }

  private void send(List<Pending> gathered) {
    times.ended(StageTimes.Stage.QUEUE, oldestQueuedNanos(gathered));
    long sentNanos = System.nanoTime();
    CompletableFuture<SubmissionOutcome> submitted;
    try {
      List<Command> commands = gathered.stream().map(Pending::command).toList();
      submitted = proposals.submit(new DataEntry(clock.millis(), commands));
    } catch (RuntimeException e) {
      submitted = CompletableFuture.failedFuture(e);
    }
    lock.lock();
    try {
      sending = false;
      if (isDue()) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
    // What hangs on the proposals' futures may throw as it likes; nobody is there to be told.
    var _ = submitted.whenComplete((submission, e) -> answered(gathered, sentNanos, submission, e));
  }

  private static long oldestQueuedNanos(List<Pending> gathered) {
    long oldest = gathered.getFirst().queuedNanos();
    for (Pending pending : gathered) {
      if (pending.queuedNanos() - oldest < 0) {
        oldest = pending.queuedNanos();
      }
    }
    return oldest;
  }

  private void answered(
      List<Pending> gathered,
      long sentNanos,
      @Nullable SubmissionOutcome submission,
      @Nullable Throwable failure) {
    lock.lock();
    try {
      entriesInFlight--;
      answeredSinceSent = true;
      smallFollowed = false;
      long bytes = gathered.stream().mapToLong(Pending::sizeBytes).sum();
      pendingBytes -= bytes;
      long tookNanos = System.nanoTime() - sentNanos;
      bulkThrottle.answered(bytes, tookNanos);
      refill.completed(gathered.size(), bytes, queue.bytes(), tookNanos);
      // In a pause the sender has to learn how long it is.
      if (pauses > 0 || pauseNanos() > 0 || isDue()) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
    List<? extends Outcome> outcomes =
        submission == null ? unknown(gathered, failure) : outcomes(gathered, submission);
    for (int i = 0; i < gathered.size(); i++) {
      gathered.get(i).outcome().complete(outcomes.get(i));
    }
  }

  private static List<? extends Outcome> outcomes(
      List<Pending> gathered, SubmissionOutcome submission) {
    return switch (submission) {
      case Committed(ByteBuffer reply) -> replies(gathered, reply);
      case NotLeader(var leader, boolean unknown) ->
          same(gathered, new Outcome.NotLeader(leader, unknown));
      case Rejected _ -> same(gathered, new Busy(BUSY_RETRY_MILLIS));
      case Unknown(String why) -> same(gathered, new UnknownOutcome(why));
    };
  }

  private static List<? extends Outcome> replies(List<Pending> gathered, ByteBuffer reply) {
    try {
      List<Outcome.Applied> outcomes = EntryReply.decode(reply).outcomes();
      if (outcomes.size() == gathered.size()) {
        return answers(gathered, outcomes);
      }
      return same(
          gathered,
          new UnknownOutcome("expected " + gathered.size() + " outcomes, was " + outcomes.size()));
    } catch (MalformedEntryException e) {
      return unknown(gathered, e);
    }
  }

  /**
   * A conflict where nobody expected an offset: the batch was to go directly into its segment
   * ({@link DirectAppends}), and the partition has ended elsewhere, as one before it was refused.
   */
  private static List<Outcome> answers(List<Pending> gathered, List<Outcome.Applied> outcomes) {
    List<Outcome> answers = new ArrayList<>(outcomes);
    for (int i = 0; i < answers.size(); i++) {
      if (answers.get(i) instanceof Outcome.Conflict
          && gathered.get(i).command() instanceof Command.Append append
          && append.expectedOffset() == Command.Append.ANY_OFFSET) {
        answers.set(i, new Busy(BUSY_RETRY_MILLIS));
      }
    }
    return answers;
  }

  private static List<? extends Outcome> unknown(
      List<Pending> gathered, @Nullable Throwable failure) {
    return same(gathered, new UnknownOutcome(String.valueOf(failure)));
  }

  private static List<Outcome> same(List<Pending> gathered, Outcome outcome) {
    return gathered.stream().map(_ -> outcome).toList();
  }

  /** Refuses what waits. What is in flight is answered by the raft group, or by its timeout. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    refuseQueued(new Outcome.NotLeader(null, false));
    boolean interrupted = false;
    while (true) {
      try {
        sender.join();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
