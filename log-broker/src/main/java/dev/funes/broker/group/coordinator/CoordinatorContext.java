package dev.funes.broker.group.coordinator;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The coordinator's services to a {@link LiveGroup}. */
interface CoordinatorContext {
  /** Reads the {@link ElapsedClock}, which omits long pauses of the process. */
  long elapsedMillis();

  long nowMillis();

  MemberSubscriptions subscriptions(String group);

  String newMemberId(String clientId);

  <T> void whenDone(CompletableFuture<T> future, Consumer<@Nullable T> then);

  /** Runs a task after the calls that are already queued, so that their events form one batch. */
  void enqueue(Runnable task);

  void later(long millis, Runnable task);

  /** Reports that the stored record may have changed its kind. */
  void mayHaveMigrated(String group);

  /** Removes a group from memory because it is idle or must be reloaded. */
  void evict(LiveGroup group);
}
