package dev.funes.cli.perf;

import java.util.List;
import java.util.Map;

/** The workload that a perf command measures. */
interface PerfScenario {
  /** Returns the scenario's name in the result. */
  String name();

  /** Returns the duration to use without {@code --duration} or {@code --records}. */
  default long durationNanosDefault() {
    return 30_000_000_000L;
  }

  /** Returns the number of records to write to a new topic before the run. */
  default long recordsToFill() {
    return 0;
  }

  /** Opens the clients that fill the topic. */
  default List<PerfWorker> openToFill(LoadTopic topic) {
    return List.of();
  }

  /** Opens the clients that generate the load. */
  List<PerfWorker> open(LoadTopic topic);

  /** Adds this scenario's settings under their JSON names. */
  void describe(Map<String, Object> settings);
}
