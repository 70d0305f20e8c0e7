package dev.funes.chaos.workload;

import dev.funes.chaos.history.WorkLog;
import dev.funes.client.FunesException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for at most the time that a cluster has to heal. Thread-safe. */
final class HealingWaits implements AutoCloseable {
  private static final long POLL_MILLIS = 500;

  private final WorkloadContext shared;
  private final WorkLog problems;

  HealingWaits(WorkloadContext shared, String workload) {
    this.shared = shared;
    this.problems = shared.log(workload);
  }

  /** Returns false if the condition does not hold in time. */
  boolean until(BooleanSupplier condition) {
    long deadline =
        shared.clock.nanos() + TimeUnit.SECONDS.toNanos(shared.info.limits().healSeconds());
    while (shared.clock.nanos() < deadline) {
      try {
        if (condition.getAsBoolean()) {
          return true;
        }
      } catch (FunesException e) {
        // A leader is still starting.
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
    return false;
  }

  /** Fails the run if the condition does not hold in time. */
  void require(String what, BooleanSupplier condition) {
    if (!until(condition)) {
      fail("timed out waiting for " + what);
    }
  }

  void stop(List<? extends WorkloadClient> clients) {
    clients.forEach(WorkloadClient::stop);
    if (!until(() -> clients.stream().noneMatch(WorkloadClient::isAlive))) {
      clients.stream()
          .filter(WorkloadClient::isAlive)
          .forEach(client -> fail("workload client %s did not finish".formatted(client.name())));
    }
  }

  void fail(String problem) {
    problems.red(problem);
  }

  @Override
  public void close() {
    problems.close();
  }
}
