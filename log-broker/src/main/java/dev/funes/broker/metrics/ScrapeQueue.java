package dev.funes.broker.metrics;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs scrapes one at a time on a separate thread, so that they delay no request and use at most
 * one core. The thread exists only while the node is being scraped. Thread-safe.
 */
final class ScrapeQueue implements AutoCloseable {
  static final int WAITING_MAX = 8;
  private static final long RETRY_MILLIS = 1_000;

  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          1,
          1,
          2,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(WAITING_MAX),
          Thread.ofPlatform().name("funes-scrape").daemon().factory());

  ScrapeQueue() {
    thread.allowCoreThreadTimeOut(true);
  }

  <T> CompletableFuture<T> submit(Supplier<T> scrape) {
    try {
      return CompletableFuture.supplyAsync(scrape, thread);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          new BrokerException(
              thread.isShutdown()
                  ? BrokerErrors.unavailable("the node is shutting down")
                  : BrokerErrors.retry(
                      WAITING_MAX + " scrapes are already waiting", RETRY_MILLIS)));
    }
  }

  /** Scrapes that are waiting still run. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
