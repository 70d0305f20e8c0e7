package dev.funes.client;

import dev.funes.proto.v1.MemberCommit;
import dev.funes.proto.v1.MemberCommitted;
import dev.funes.proto.v1.StoredOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member's unacknowledged commits. Each is retried on the current stream until it gets a final
 * response or the request timeout expires. A commit keeps its original generation, so a late one
 * cannot overwrite the offsets of a later owner.
 *
 * <p>Thread-safe. It sends commits and completes futures outside its lock.
 */
final class MemberCommits {
  private static final long PAUSE_MILLIS_MIN = 50;

  private record Pending(
      MemberCommit commit, CompletableFuture<Void> done, ScheduledFuture<?> timeout) {}

  private final ScheduledExecutorService timer;
  private final long timeoutMillis;
  private final Consumer<MemberCommit> sender;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private long lastCorrelationId;

  /**
   * @param sender sends a commit if a stream is open; otherwise {@link #resend()} sends it later
   */
  MemberCommits(ScheduledExecutorService timer, long timeoutMillis, Consumer<MemberCommit> sender) {
    this.timer = timer;
    this.timeoutMillis = timeoutMillis;
    this.sender = sender;
  }

  /** Sends a commit. The future fails with a {@link FunesException}. */
  CompletableFuture<Void> add(long generation, List<StoredOffset> offsets) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    MemberCommit commit;
    synchronized (this) {
      long id = ++lastCorrelationId;
      commit =
          MemberCommit.newBuilder()
              .setCorrelationId(id)
              .setGeneration(generation)
              .addAllOffsets(offsets)
              .build();
      ScheduledFuture<?> timeout =
          timer.schedule(() -> timedOut(id), timeoutMillis, TimeUnit.MILLISECONDS);
      pending.put(id, new Pending(commit, done, timeout));
    }
    sender.accept(commit);
    return done;
  }

  /** Resends all pending commits on a new stream. */
  void resend() {
    List<Pending> all;
    synchronized (this) {
      all = List.copyOf(pending.values());
    }
    all.forEach(each -> sender.accept(each.commit));
  }

  void responded(MemberCommitted response) {
    if (!response.hasError()) {
      Pending succeeded = remove(response.getCorrelationId());
      if (succeeded != null) {
        succeeded.done.complete(null);
      }
      return;
    }
    CallFailure failure = CallFailure.of(response.getError());
    if (failure.isTransient()) {
      long pauseMillis = Math.max(PAUSE_MILLIS_MIN, failure.retryAfterMillis());
      var unused =
          timer.schedule(
              () -> resend(response.getCorrelationId()), pauseMillis, TimeUnit.MILLISECONDS);
      return;
    }
    fail(response.getCorrelationId(), exception(failure));
  }

  private static FunesException exception(CallFailure failure) {
    return switch (failure.code()) {
      case NOT_OWNER, UNKNOWN_MEMBER, MEMBER_KICKED, MEMBER_REPLACED ->
          new CommitFencedException(failure);
      default -> failure.exception();
    };
  }

  private void resend(long id) {
    Pending retry;
    synchronized (this) {
      retry = pending.get(id);
    }
    if (retry != null) {
      sender.accept(retry.commit);
    }
  }

  private void timedOut(long id) {
    fail(
        id,
        new FunesException(
            ErrorCode.TIMEOUT,
            "the coordinator did not respond to a commit within %d ms".formatted(timeoutMillis)));
  }

  private void fail(long id, FunesException failure) {
    Pending failed = remove(id);
    if (failed != null) {
      failed.done.completeExceptionally(failure);
    }
  }

  /** Fails all pending commits when the membership ends. */
  void failAll(CallFailure failure) {
    List<Pending> all;
    synchronized (this) {
      all = List.copyOf(pending.values());
      pending.clear();
    }
    for (Pending each : all) {
      each.timeout.cancel(false);
      each.done.completeExceptionally(exception(failure));
    }
  }

  private synchronized @Nullable Pending remove(long id) {
    Pending removed = pending.remove(id);
    if (removed != null) {
      removed.timeout.cancel(false);
    }
    return removed;
  }
}
