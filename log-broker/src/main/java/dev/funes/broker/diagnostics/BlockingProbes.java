package dev.funes.broker.diagnostics;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs probes that may block for a long time, each on a thread of its own. */
final class BlockingProbes {
  private BlockingProbes() {}

  static <T> CompletableFuture<T> start(Supplier<T> probe) {
    return CompletableFuture.supplyAsync(
        probe, task -> Thread.ofPlatform().daemon().name("funes-probe").start(task));
  }

  /** Collects the results in order. */
  static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }
}
