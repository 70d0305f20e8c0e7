package dev.funes.cli.perf;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.client.Admin;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Runs a scenario: prepares the topic, warms up, measures and reports. Not thread-safe. */
final class PerfRun {
  private final CommandSpec spec;
  private final ConnectionOptions connection;
  private final LoadOptions options;
  private final OutputOptions output;
  private final LatencyOptions latency;
  private final CpuMeter cpu;
  private final IntervalPrinter intervalPrinter;
  private final StopSignal stop = new StopSignal();

  PerfRun(
      CommandSpec spec,
      ConnectionOptions connection,
      LoadOptions options,
      OutputOptions output,
      LatencyOptions latency) {
    this.spec = spec;
    this.connection = connection;
    this.options = options;
    this.output = output;
    this.latency = latency;
    this.cpu = new CpuMeter(options.pids());
    this.intervalPrinter = new IntervalPrinter(spec.commandLine().getErr());
  }

  /** Runs the scenario, prints the result and returns the exit code. */
  int run(PerfScenario scenario) throws IOException, InterruptedException {
    PerfReport report = new PerfReport(spec.commandLine().getOut(), output, scenario.name());
    // The handler is closed last, so that the process stays alive until the topic is deleted.
    try (InterruptHandler interruption = InterruptHandler.listen(stop::request);
        Admin admin = LongTimeoutAdmin.open(connection);
        LoadTopic topic = LoadTopic.open(admin, options)) {
      fill(scenario, topic);
      PhaseRecording recording = stop.isRequested() ? null : measured(scenario, topic, report);
      if (recording == null) {
        printMessage("interrupted before anything was measured");
        return InterruptHandler.EXIT_CODE;
      }
      if (interruption.isRequested()) {
        return InterruptHandler.EXIT_CODE;
      }
      failWhenIncomplete(recording);
      return ExitCode.OK;
    }
  }

  private void fill(PerfScenario scenario, LoadTopic topic) throws InterruptedException {
    if (!topic.isNew() || scenario.recordsToFill() == 0) {
      return;
    }
    List<PerfWorker> workers = scenario.openToFill(topic);
    try {
      PerfPhase phase =
          PerfPhase.measured(PerfClock.system(), PerfPhase.ENDLESS_NANOS, scenario.recordsToFill());
      prepare(new WorkerGroup(workers, options.interval(), stop), phase, "filling ");
    } finally {
      workers.forEach(PerfWorker::close);
    }
  }

  /** Warms up, measures and prints. Returns null if stopped before the measurement began. */
  private @Nullable PhaseRecording measured(
      PerfScenario scenario, LoadTopic topic, PerfReport report)
      throws IOException, InterruptedException {
    List<PerfWorker> workers = scenario.open(topic);
    try (HistogramLog log = latency.openLog()) {
      WorkerGroup workerGroup = new WorkerGroup(workers, options.interval(), stop);
      if (options.warmUp().isPositive()) {
        workerGroup.ready();
        prepare(
            workerGroup,
            PerfPhase.warmUp(PerfClock.system(), options.warmUp().toNanos()),
            "warm-up ");
      }
      if (stop.isRequested()) {
        return null;
      }
      workerGroup.ready();
      Instant started = Instant.now();
      log.start(started);
      cpu.start();
      PerfPhase phase =
          PerfPhase.measured(PerfClock.system(), durationNanos(scenario), recordsMax());
      workerGroup.run(phase, measuring(phase.recording(), log));
      PerfResult result =
          PerfResult.of(
              scenario.name(),
              topic.name(),
              phase.recording(),
              cpu.used(),
              settings(scenario, topic),
              started);
      if (stop.isRequested()) {
        printMessage("interrupted: the results are partial");
      }
      report.print(
          json -> ResultJson.write(result, json),
          () -> new PerfSummary(spec.commandLine().getOut()).print(result));
      latency.write(result, spec.commandLine().getOut());
      return phase.recording();
    } finally {
      workers.forEach(PerfWorker::close);
    }
  }

  private Consumer<PhaseInterval> measuring(PhaseRecording recording, HistogramLog log) {
    return interval -> {
      cpu.sample();
      log.write(interval, recording.lastLatency());
      intervalPrinter.show("", interval);
    };
  }

  /** Runs an unreported phase. Throws if a record fails, unless the run was stopped. */
  private void prepare(WorkerGroup workerGroup, PerfPhase phase, String what)
      throws InterruptedException {
    workerGroup.run(phase, interval -> intervalPrinter.show(what, interval));
    if (!stop.isRequested()) {
      failWhenIncomplete(phase.recording());
    }
  }

  private static void failWhenIncomplete(PhaseRecording recording) {
    Throwable first = recording.firstFailure();
    if (first != null) {
      CommandFailure cause = CommandFailures.explain(first);
      throw new CommandFailure(
          cause.exitCode(),
          "%d record%s failed; first error: %s"
              .formatted(
                  recording.failed(), recording.failed() == 1 ? "" : "s", cause.getMessage()),
          cause.hint(),
          first);
    }
  }

  private void printMessage(String words) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(words);
    err.flush();
  }

  private long durationNanos(PerfScenario scenario) {
    Duration given = options.duration();
    if (given != null) {
      return given.toNanos();
    }
    return options.records() == null ? scenario.durationNanosDefault() : PerfPhase.ENDLESS_NANOS;
  }

  private long recordsMax() {
    Long given = options.records();
    return given == null ? Long.MAX_VALUE : given;
  }

  private Map<String, Object> settings(PerfScenario scenario, LoadTopic topic) {
    Map<String, Object> settings = new LinkedHashMap<>();
    @Nullable Long records = options.records();
    long durationNanos = durationNanos(scenario);
    if (records != null) {
      settings.put("records", records);
    } else if (durationNanos != PerfPhase.ENDLESS_NANOS) {
      settings.put("duration_ms", durationNanos / 1_000_000);
    }
    settings.put("warm_up_ms", options.warmUp().toMillis());
    settings.put("clients", options.clients());
    settings.put("partitions", topic.partitionCount());
    settings.put("replication_factor", topic.replicationFactor());
    scenario.describe(settings);
    settings.put("interval_ms", options.interval().toMillis());
    return settings;
  }
}
