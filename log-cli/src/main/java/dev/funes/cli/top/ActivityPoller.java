package dev.funes.cli.top;

import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Activity;
import dev.funes.client.ActivityAdmin;
import dev.funes.client.FunesException;
import dev.funes.units.Amounts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Polls the cluster on its own thread, so that keys work while no node responds. Thread-safe. */
final class ActivityPoller implements AutoCloseable {
  private static final int TICK_MILLIS = 100;
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int STALE_SECONDS = 6;

  private record Values(long timeMillis, List<Double> values) {}

  private final ActivityAdmin admin;
  private final Map<SparklineSeries, Values> trends = new ConcurrentHashMap<>();
  private final Thread thread = Thread.ofPlatform().name("funes-top").daemon().unstarted(this::run);
  private volatile Activity latest;
  private volatile long changedNanos = System.nanoTime();
  private volatile String problem = "";
  private volatile Set<SparklineSeries> wanted = Set.of();
  private volatile boolean closed;

  private ActivityPoller(ActivityAdmin admin, Activity first) {
    this.admin = admin;
    this.latest = first;
  }

  static ActivityPoller start(ActivityAdmin admin, Activity first) {
    ActivityPoller feed = new ActivityPoller(admin, first);
    feed.thread.start();
    return feed;
  }

  Activity latest() {
    return latest;
  }

  /** Empty until the trend has been passed to {@link #want} and has arrived. */
  List<Double> values(SparklineSeries trend) {
    Values known = trends.get(trend);
    return known == null ? List.of() : known.values;
  }

  /** Sets the trends that are on the screen. */
  void want(Set<SparklineSeries> shown) {
    wanted = shown;
  }

  /** Says that the sample is stale and why; empty while it is recent. */
  String staleness() {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - changedNanos);
    String why = problem;
    return seconds < STALE_SECONDS
        ? ""
        : "STALE: no new sample for "
            + Amounts.duration(seconds * 1e3)
            + (why.isEmpty() ? "" : ": " + why);
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }

  private void run() {
    long polledNanos = System.nanoTime();
    while (!closed) {
      try {
        Thread.sleep(TICK_MILLIS);
        if (System.nanoTime() - polledNanos >= POLL_NANOS) {
          polledNanos = System.nanoTime();
          poll();
        }
        if (problem.isEmpty()) {
          readTrends();
        }
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        problem = String.valueOf(CommandFailures.explain(e).getMessage());
      }
    }
  }

  private void poll() {
    Activity current = admin.latest();
    problem = "";
    if (current.timeMillis() > 0 && current.timeMillis() != latest.timeMillis()) {
      latest = current;
      changedNanos = System.nanoTime();
    }
  }

  private void readTrends() {
    Set<SparklineSeries> shown = wanted;
    long timeMillis = latest.timeMillis();
    trends.keySet().retainAll(shown);
    for (SparklineSeries trend : shown) {
      Values known = trends.get(trend);
      if (known == null || known.timeMillis != timeMillis) {
        trends.put(trend, new Values(timeMillis, read(trend, timeMillis)));
      }
    }
  }

  private List<Double> read(SparklineSeries trend, long timeMillis) {
    try {
      return trend.read(admin, timeMillis);
    } catch (FunesException e) {
      if (CommandFailures.explain(e).exitCode() == ExitCode.UNREACHABLE) {
        throw e;
      }
      return List.of(); // Deleted, or no longer visible.
    }
  }
}
