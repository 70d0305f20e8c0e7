package dev.funes.cli.perf;

/** One client that does its share of the load. */
interface PerfWorker extends AutoCloseable {
  /** Prepares for a phase before timing starts. The command's thread calls it. */
  default void ready() {}

  /**
   * Runs until the phase ends and no records are in flight. Called once per phase, on a dedicated
   * thread.
   *
   * @throws RuntimeException if the worker cannot continue; failed records are counted instead
   */
  void run(PerfPhase phase);

  /** Closes the client without waiting for all in-flight requests. */
  @Override
  void close();
}
