package dev.funes.broker.authentication;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Hashes passwords and verifies signatures on a quarter of the CPU cores, so that logins cannot
 * starve other requests. The queue is bounded, and one host can fill only a part of it.
 */
final class LoginThreads implements AutoCloseable {
  static final int WAITING_MAX = 1_024;
  static final int WAITING_PER_HOST_MAX = 128;

  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          Math.max(1, Runtime.getRuntime().availableProcessors() / 4),
          Thread.ofPlatform().name("funes-login-", 0).daemon().factory());
  private final Map<String, Integer> waitingByHost = new HashMap<>();
  private int waiting;

  /** Fails with a retriable error if the queue is full. */
  <T> CompletableFuture<T> submit(String host, Supplier<T> work) {
    if (!enter(host)) {
      return unavailable("too many logins are waiting");
    }
    try {
      return CompletableFuture.supplyAsync(work, threads).whenComplete((_, _) -> leave(host));
    } catch (RejectedExecutionException e) {
      return unavailable("the node is stopping");
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }

  private synchronized boolean enter(String host) {
    if (waiting >= WAITING_MAX || waitingByHost.getOrDefault(host, 0) >= WAITING_PER_HOST_MAX) {
      return false;
    }
    waiting++;
    waitingByHost.merge(host, 1, Integer::sum);
    return true;
  }

  private synchronized void leave(String host) {
    waiting--;
    waitingByHost.computeIfPresent(host, (_, count) -> count == 1 ? null : count - 1);
  }

  private static <T> CompletableFuture<T> unavailable(String reason) {
    return CompletableFuture.failedFuture(new BrokerException(BrokerErrors.unavailable(reason)));
  }
}
