package dev.funes.replication.propose;

import dev.funes.raft.FutureDeadlines;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.StageTimes;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CommandCodec;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Busy;
import dev.funes.replication.command.Outcome.UnknownOutcome;
import dev.funes.replication.propose.CommandQueue.Pending;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches the commands that clients propose to one Raft group into Raft entries.
 *
 * <p>{@link CommandQueue} decides the order of commands, and {@link SendPolicy} when they are sent.
 *
 * <p>{@link EntryParticipants} may add rows to an entry that is sent while no other is in flight.
 *
 * <p>Only one thread submits at a time, which preserves the order. This is normally the sender
 * thread. If nothing is in flight, a thread that proposes an append may submit it inline, which
 * saves a thread wake-up.
 *
 * <p>Thread-safe. Futures complete on the Raft group's apply thread, on a timer thread, or in
 * {@link #close}, so their callbacks must be fast and must not block.
 */
public final class EntryBatcher implements AutoCloseable {

  public static final long BUSY_RETRY_MILLIS = 100;
  static final int COMMAND_BYTES_MAX = RaftSettings.COMMAND_BYTES_MAX - DataEntry.HEADER_BYTES;

  /** The maximum wait for a further command that the proposer has announced. */
  private static final long FOLLOWING_NANOS_MAX = 1_000_000;

  private final ProposalSink proposals;
  private final InstantSource clock;
  private final LongSupplier nanos;
  private final ReplicaLimits limits;
  private final StageTimes times;
  private final Thread sender;
  private final FutureDeadlines<Outcome> deadlines;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final CommandQueue queue = new CommandQueue();
  private final BatchSplitter splitter = new BatchSplitter();
  private final PendingLargeBatches largeBatches = new PendingLargeBatches();
  private final SendPolicy policy;
  private final EntryParticipants participants;
  private final EntryReservations reservations;
  private boolean sending; // True while a thread is submitting an entry.
  // Entries whose callbacks are running. What those propose or reserve belongs in the next entry.
  private int completing;
  private boolean oneFollows; // The last proposer announced another command.
  private boolean closed;
  private int pauses;

  public EntryBatcher(
      String name,
      ProposalSink proposals,
      InstantSource clock,
      ReplicaLimits limits,
      LongSupplier nanos,
      BooleanSupplier cpuSaturated,
      EntryParticipants participants,
      StageTimes times) {
    this.participants = participants;
    this.times = times;
    this.proposals = proposals;
    this.clock = clock;
    this.nanos = nanos;
    this.reservations = new EntryReservations(nanos);
    this.limits = limits;
    this.policy = new SendPolicy(queue, limits, reservations, clock, nanos, cpuSaturated);
    this.deadlines =
        new FutureDeadlines<>(
            limits.proposalMillisMax(), () -> timedOut(limits.proposalMillisMax()));
    this.sender = Thread.ofPlatform().daemon().name("funes-propose-" + name).start(this::run);
  }

  /**
   * Queues a command.
   *
   * @throws IllegalArgumentException if a string in the command is too long to encode
   */
  CompletableFuture<Outcome> propose(Command command) {
    return propose(command, false);
  }

  /**
   * Queues a command.
   *
   * @param oneFollows true if another command follows immediately and should share the entry
   * @throws IllegalArgumentException if a string in the command is too long to encode
   */
  public CompletableFuture<Outcome> propose(Command command, boolean oneFollows) {
    if (BatchSplitter.isLarge(command)) {
      return proposeInParts(command);
    }
    int sizeBytes = CommandCodec.sizeBytes(command);
    if (sizeBytes > COMMAND_BYTES_MAX) {
      return CompletableFuture.completedFuture(
          new Outcome.Invalid(
              "a command must have at most " + COMMAND_BYTES_MAX + " bytes, has " + sizeBytes));
    }
    Pending pending = pending(command, sizeBytes);
    List<Pending> inline = null;
    lock.lock();
    try {
      Outcome rejection = rejection(sizeBytes);
      if (rejection != null) {
        return CompletableFuture.completedFuture(rejection);
      }
      boolean shortened = policy.isRefillShortened();
      queue.add(pending);
      this.oneFollows = oneFollows;
      if (command instanceof Command.Append append && maySendInline(append)) {
        inline = takeEntry();
      } else if (isDue() || shortened != policy.isRefillShortened()) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
    if (inline != null) {
      send(inline);
    }
    return deadlines.watch(pending.outcome());
  }

  private CompletableFuture<Outcome> proposeInParts(Command append) {
    List<Pending> parts =
        splitter.split(append).stream()
            .map(part -> pending(part, CommandCodec.sizeBytes(part)))
            .toList();
    long sizeBytes = Pending.sizeBytes(parts);
    CompletableFuture<Outcome> outcome;
    lock.lock();
    try {
      outcome = largeBatches.join(append);
      if (outcome == null) {
        Outcome rejection = rejection(Math.min(sizeBytes, limits.pendingBytesMax()));
        if (rejection != null) {
          return CompletableFuture.completedFuture(rejection);
        }
        largeBatches.add(append, parts.getLast().outcome());
        // Only the copy times out. The replicas take no checkpoint until the parts that they have
        // collected are appended, so the last command must be sent in any case.
        outcome = BatchSplitter.outcome(parts);
        queue.addParts(append, parts);
      }
      oneFollows = false;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    // With a fixed limit, no retry of a large batch could succeed over a slow link.
    long shareBytes = parts.stream().mapToLong(Pending::shareBytes).sum();
    long millis = limits.proposalMillisMax() * Math.ceilDiv(shareBytes, COMMAND_BYTES_MAX);
    return outcome.completeOnTimeout(timedOut(millis), millis, TimeUnit.MILLISECONDS);
  }

  private Pending pending(Command command, int sizeBytes) {
    return new Pending(command, sizeBytes, nanos.getAsLong(), new CompletableFuture<>());
  }

  private static Outcome timedOut(long millis) {
    return new UnknownOutcome("no response within " + millis + " ms");
  }

  /** Returns null if this many bytes may be queued. */
  private @Nullable Outcome rejection(long sizeBytes) {
    if (closed) {
      return new Outcome.NotLeader(null, false);
    }
    return policy.pendingBytes() + sizeBytes > limits.pendingBytesMax()
        ? new Busy(BUSY_RETRY_MILLIS)
        : null;
  }

  /** Completes all queued commands with this outcome. They are guaranteed not to be written. */
  public void rejectQueued(Outcome rejection) {
    List<Pending> rejected = new ArrayList<>();
    lock.lock();
    try {
      while (!queue.isEmpty()) {
        rejected.addAll(queue.take(Long.MAX_VALUE));
      }
    } finally {
      lock.unlock();
    }
    rejected.forEach(pending -> pending.outcome().complete(rejection));
  }

  /** Sends no entry until the matching {@link #resume}. Commands are still queued. */
  public void pause() {
    update(() -> pauses++);
  }

  public void resume() {
    update(() -> pauses--);
  }

  /** Waits during a pause until no entry is in flight. Returns false if the time ran out. */
  public boolean awaitIdle(long millisMax) throws InterruptedException {
    lock.lock();
    try {
      long leftNanos = TimeUnit.MILLISECONDS.toNanos(millisMax);
      while (!policy.isIdle() && leftNanos > 0) {
        leftNanos = changed.awaitNanos(leftNanos);
      }
      return policy.isIdle();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the bytes that are queued or in flight. */
  public long pendingBytes() {
    lock.lock();
    try {
      return policy.pendingBytes();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Makes the next entry wait briefly until a participant is {@link #ready}. Call it from the
   * callback of a command.
   *
   * @return false if the participant could not join that entry, and has no reservation
   */
  public boolean reserve(EntryParticipant participant) {
    lock.lock();
    try {
      if (closed
          || completing == 0
          || !policy.isIdle()
          || queue.bytes() >= EntryParticipants.ENTRY_BYTES_MAX) {
        return false;
      }
      reservations.add(participant);
      return true;
    } finally {
      lock.unlock();
    }
  }

  public void ready(EntryParticipant participant) {
    update(() -> reservations.ready(participant));
  }

  /**
   * Makes a change under the lock, and wakes the sender if it has to send or start a timed wait.
   */
  private void update(Runnable change) {
    lock.lock();
    try {
      change.run();
      if (pauses > 0 || !reservations.isEmpty() || policy.pauseNanos() > 0 || isDue()) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Participants may read from the disk, so they do not run on a connection's thread. */
  private boolean maySendInline(Command.Append append) {
    return isDue()
        && !oneFollows
        && policy.maySendInline()
        && !participants.isAwaited(append.partition());
  }

  private boolean isDue() {
    return pauses == 0 && !sending && completing == 0 && policy.isDue();
  }

  private void run() {
    for (boolean open = true; open; ) {
      List<Pending> entry;
      List<EntryParticipant> reserved;
      boolean alone;
      lock.lock();
      try {
        awaitDue();
        awaitFollowing();
        open = !closed;
        alone = policy.isIdle();
        entry = open && isDue() ? takeEntry() : null; // Another thread may have sent it.
        reserved = reservations.take();
      } finally {
        lock.unlock();
      }
      if (entry != null) {
        send(alone ? withParticipants(entry) : entry);
      }
      reserved.forEach(EntryParticipant::reservationEnded);
    }
  }

  private List<Pending> withParticipants(List<Pending> entry) {
    List<Pending> added = participants.join(entry, nanos);
    if (!added.isEmpty()) {
      entry.addAll(added);
      update(() -> policy.joined(added));
    }
    return entry;
  }

  private void awaitDue() {
    try {
      while (!closed) {
        // Read this before isDue(), because no signal marks the end of the pause.
        long pauseNanos = policy.pauseNanos();
        if (isDue() || (completing == 0 && reservations.areDue())) {
          return;
        }
        if (pauseNanos > 0) {
          changed.awaitNanos(pauseNanos);
        } else {
          changed.awaitUninterruptibly();
        }
      }
    } catch (InterruptedException e) {
      // Only close() stops the sender thread. The caller checks the state again.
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

  /** Takes the next entry from the queue; if there is one, the caller must send it. */
  private @Nullable List<Pending> takeEntry() {
    List<Pending> entry = policy.takeEntry();
    sending = entry != null;
    return entry;
  }

  private void send(List<Pending> entry) {
    long sentNanos = nanos.getAsLong();
    times.took(StageTimes.Stage.QUEUE, longestWaitNanos(entry, sentNanos));
    CompletableFuture<SubmissionOutcome> submitted;
    try {
      List<Command> commands = entry.stream().map(Pending::command).toList();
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
    // The callback reports results through the commands' futures, so its own future is unused.
    var _ = submitted.whenComplete((submission, e) -> completed(entry, sentNanos, submission, e));
  }

  private static long longestWaitNanos(List<Pending> entry, long nowNanos) {
    long longest = 0;
    for (Pending pending : entry) {
      longest = Math.max(longest, nowNanos - pending.queuedNanos());
    }
    return longest;
  }

  private void completed(
      List<Pending> entry,
      long sentNanos,
      @Nullable SubmissionOutcome submission,
      @Nullable Throwable failure) {
    lock.lock();
    try {
      policy.completed(
          entry, nanos.getAsLong() - sentNanos, submission instanceof SubmissionOutcome.Committed);
      completing++;
    } finally {
      lock.unlock();
    }
    try {
      List<? extends Outcome> outcomes = EntryOutcomes.of(entry, submission, failure);
      for (int i = 0; i < entry.size(); i++) {
        entry.get(i).outcome().complete(outcomes.get(i));
      }
    } finally {
      update(() -> completing--);
    }
  }

  /** Rejects the queued commands. Those in flight complete normally or time out. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    rejectQueued(new Outcome.NotLeader(null, false));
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
