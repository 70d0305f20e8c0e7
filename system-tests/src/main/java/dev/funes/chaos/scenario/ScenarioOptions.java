package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.WallClocks;

/** The cluster configurations that several scenarios share. */
final class ScenarioOptions {

  private ScenarioOptions() {}

  /** Sizes the disks for dozens of faults. The load retains about a megabyte a second. */
  static ClusterOptions withLargeDisks(ClusterOptions options) {
    return options.withDiskMib(4_096);
  }

  /**
   * For processes that live through a run. The retained Raft entries use memory, and this makes
   * them reach their limit in two minutes, before C13's first window.
   */
  static ClusterOptions withLargeDisksAndShortRaftLogs(ClusterOptions options) {
    return withShortRaftLogs(withLargeDisks(options));
  }

  private static ClusterOptions withShortRaftLogs(ClusterOptions options) {
    return options.withSetting("raft-log-keep-bytes", Integer.toString(32 << 20));
  }

  /** The Raft log is purged as soon as a checkpoint covers it. */
  static ClusterOptions purgingAtOnce(ClusterOptions options) {
    return options
        .withSetting("raft-log-keep-millis", "1")
        .withSetting("checkpoint-millis", "1000");
  }

  /** For runs of an hour or more, in which disk usage must level off early. */
  static ClusterOptions forLongRuns(ClusterOptions options) {
    return withShortRaftLogs(options).withEnvironment(WallClocks.environment());
  }
}
