package dev.funes.broker.group.classic;

import dev.funes.broker.group.classic.PendingResponses.Response;
import dev.funes.group.ClassicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A {@link ClassicGroup} whose responses are sent only after its record is stored. One write is in
 * flight at a time, and the changes made meanwhile share the next one. If a write fails, the group
 * closes and must be loaded again. Coordinator thread only.
 */
final class StoringGroup {
  private final PendingResponses outbox = new PendingResponses();
  private final ClassicGroup group;
  private final Function<ClassicRecord, CompletableFuture<Void>> store;
  private final List<Response<?>> held = new ArrayList<>();

  private long version;
  private boolean writing;
  private boolean closed;

  /**
   * Continues from a stored record.
   *
   * @param store writes a record; its future completes on the coordinator thread
   */
  StoringGroup(
      ClassicRecord record,
      ClassicLimits limits,
      GroupClock clock,
      Function<ClassicRecord, CompletableFuture<Void>> store) {
    this.group = new ClassicGroup(record, limits, outbox, clock);
    this.version = record.version();
    this.store = store;
  }

  /** The state machine. Change it only within {@link #run}. */
  ClassicGroup state() {
    return group;
  }

  long version() {
    return version;
  }

  <T> void respond(CompletableFuture<T> request, T value) {
    outbox.add(request, value);
  }

  boolean isClosed() {
    return closed;
  }

  boolean isIdle() {
    return !writing && !closed && group.isIdle();
  }

  /** Runs a step, stores the record if it has changed, and then sends the responses. */
  void run(Runnable step) {
    try {
      step.run();
      flush();
    } catch (RuntimeException e) {
      close(e); // The state may be half changed.
      throw e;
    }
  }

  private void flush() {
    if (writing || closed) {
      return;
    }
    boolean changed = outbox.isRecordChanged();
    held.addAll(outbox.take());
    if (!changed) {
      sendHeld();
      return;
    }
    writing = true;
    var _ =
        store
            .apply(group.record(version + 1))
            .whenComplete((_, failure) -> {
              writing = false;
              if (failure != null) {
                close(failure);
                return;
              }
              version++;
              sendHeld();
              run(() -> {});
            });
  }

  private void sendHeld() {
    held.forEach(Response::send);
    held.clear();
  }

  /** Fails every request that has no response yet. */
  void close(Throwable failure) {
    closed = true;
    group.abandon();
    held.addAll(outbox.take());
    held.forEach(response -> response.request().completeExceptionally(failure));
    held.clear();
  }
}
