package dev.funes.replication.data;

import dev.funes.replication.command.CommandCodec;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.propose.EntryBatcher;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of row commands that one Raft group has in flight. They go ahead of all appends,
 * so without a limit acks would starve producers. Commands beyond the limit wait in order.
 * Thread-safe.
 */
final class RowWindow {
  static final int IN_FLIGHT_BYTES_MAX = 256 << 10;
  static final int WAITING_BYTES_MAX = 16 << 20;

  private record Waiting(RowCommand command, int bytes, CompletableFuture<Outcome> outcome) {}

  private final Function<RowCommand, CompletableFuture<Outcome>> proposer;

  // Guarded by this.
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long inFlightBytes;
  private boolean sending;

  /** The proposer's futures must complete within a time limit, and never fail. */
  RowWindow(Function<RowCommand, CompletableFuture<Outcome>> proposer) {
    this.proposer = proposer;
  }

  CompletableFuture<Outcome> propose(RowCommand command) {
    Waiting added =
        new Waiting(command, CommandCodec.sizeBytes(command), new CompletableFuture<>());
    synchronized (this) {
      if (waitingBytes >= WAITING_BYTES_MAX) {
        return CompletableFuture.completedFuture(new Outcome.Busy(EntryBatcher.BUSY_RETRY_MILLIS));
      }
      waiting.add(added);
      waitingBytes += added.bytes;
    }
    send();
    return added.outcome;
  }

  /** One thread at a time sends. That keeps the order, and immediate outcomes cannot recurse. */
  private void send() {
    synchronized (this) {
      if (sending) {
        return;
      }
      sending = true;
    }
    for (Waiting next = next(); next != null; next = next()) {
      Waiting sent = next;
      var _ = proposer.apply(sent.command).thenAccept(outcome -> completed(sent, outcome));
    }
  }

  private synchronized @Nullable Waiting next() {
    Waiting next = waiting.peek();
    if (next == null || (inFlightBytes > 0 && inFlightBytes + next.bytes > IN_FLIGHT_BYTES_MAX)) {
      sending = false;
      return null;
    }
    waitingBytes -= next.bytes;
    inFlightBytes += next.bytes;
    return waiting.remove();
  }

  private void completed(Waiting sent, Outcome outcome) {
    synchronized (this) {
      inFlightBytes -= sent.bytes;
    }
    send();
    sent.outcome.complete(outcome);
  }
}
