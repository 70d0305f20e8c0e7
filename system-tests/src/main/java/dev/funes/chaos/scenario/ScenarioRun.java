package dev.funes.chaos.scenario;

import dev.funes.chaos.check.CheckReport;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.cluster.MachineCapabilities;
import dev.funes.chaos.cluster.SecuritySetup;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.cluster.StartupCache;
import dev.funes.chaos.fault.MembershipListener;
import dev.funes.chaos.fault.ScaleOut;
import dev.funes.chaos.fault.WallClocks;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.LoadMarks;
import dev.funes.chaos.history.NemesisLog;
import dev.funes.chaos.history.RunClock;
import dev.funes.chaos.history.RunInfo;
import dev.funes.chaos.workload.ClientAccess;
import dev.funes.chaos.workload.ExtraWorkload;
import dev.funes.chaos.workload.FinalReads;
import dev.funes.chaos.workload.OptionalWorkload;
import dev.funes.chaos.workload.Quiescence;
import dev.funes.chaos.workload.SecureAccess;
import dev.funes.chaos.workload.Workload;
import dev.funes.client.FunesException;
import dev.funes.client.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One run from the first start to the verdicts. */
final class ScenarioRun {
  private static final long FIRST_ACKNOWLEDGED = 100;
  private static final int FIRST_SECONDS_MAX = 120;
  private static final long LAST_LOAD_MILLIS = 2_000;
  private static final int OVERLOAD_PERCENT = 80;
  private static final Duration READ_MAX = Duration.ofMinutes(10);

  /** Shorter because the run has already failed; the reads only help to classify the failure. */
  private static final Duration READ_MAX_WHEN_STUCK = Duration.ofMinutes(1);

  private final RunPlan plan;
  private final RunJournal journal;
  private final Path history;
  private final RunClock clock = RunClock.started();
  private final String runId;
  private final ExtraWorkloads extras;

  private ScenarioRun(RunPlan plan, RunJournal journal, String runId) {
    this.plan = plan;
    this.journal = journal;
    this.history = plan.directory().resolve("history");
    this.runId = runId;
    this.extras = new ExtraWorkloads(plan.extras());
  }

  /**
   * Runs it and prints the verdicts.
   *
   * @throws WorkloadTurns.NeededException if its workloads cannot be calibrated together
   */
  static CheckReport run(RunPlan plan) throws IOException {
    Files.createDirectories(plan.directory());
    String runId = "%04x".formatted(Math.floorMod(System.nanoTime(), 1 << 16));
    try (RunJournal journal = new RunJournal(plan.directory().resolve("run.log"))) {
      ScenarioRun run = new ScenarioRun(plan, journal, runId);
      try {
        run.observe();
      } catch (WorkloadTurns.NeededException e) {
        RunEvaluation.removeDisks(plan);
        throw e;
      }
      return RunEvaluation.evaluate(plan, journal, run.history);
    }
  }

  private void observe() throws IOException {
    Scenario scenario = plan.scenario();
    journal.print(
        "scenario %s, seed %d, run %s: %s%ndirectory %s"
            .formatted(scenario.name(), plan.seed(), runId, scenario.text(), plan.directory()));
    MachineCapabilities machine =
        plan.plain()
            ? MachineCapabilities.plain()
            : MachineCapabilities.probe(plan.directory(), runId);
    machine.lacks().forEach(lack -> journal.print("this machine: " + lack));
    RunInfo info =
        new RunInfo(
            Math.toIntExact(Long.parseLong(runId, 16)),
            plan.seed(),
            scenario.name(),
            clock.originMillis(),
            scenario.load().topics(),
            scenario.load().idempotent(),
            scenario.load().kafkaPlan(),
            scenario.limits(),
            plan.repeat());
    History.begin(history, info);
    ClusterOptions options =
        scenario.options().apply(ClusterOptions.of(plan.funes())).withClassPathFront(plan.front());
    if (scenario.load().kafka().isEnabled()) {
      options = options.with(ClusterOptions.Feature.KAFKA);
    }

    Path work = plan.directory().resolve("cluster");
    options = extras.configure(options, work);
    if (plan.cpuPercent().isPresent() || ScenarioLoads.fillsTheMachine(plan.extras())) {
      options = StartupCache.provide(options, work, journal);
    }
    try (NemesisLog nemesis = NemesisLog.open(history, clock);
        ChaosCluster cluster = ChaosCluster.open(work, runId, options, machine, journal)) {
      inject(cluster, info, nemesis);
    } finally {
      extras.close();
      StartupCache.delete(work);
    }
  }

  private void inject(ChaosCluster cluster, RunInfo info, NemesisLog nemesis) throws IOException {
    cluster.nodes().forEach(node -> node.install(plan.firstFunes()));
    cluster.startAll();
    Duration started = cluster.awaitRecovered();
    journal.say(
        "%d nodes up after %.1f s".formatted(cluster.nodeIds().size(), started.toMillis() / 1e3));
    ClientAccess access = access(cluster);
    ResourceSampling sampling = new ResourceSampling(cluster, nemesis);
    UnexpectedExits exits = new UnexpectedExits(cluster, journal, nemesis);
    try (sampling;
        Workload load =
            Workload.start(
                addresses(cluster),
                cluster::kafkaServers,
                access,
                plan.scenario().load(),
                info,
                history,
                clock)) {
      if (WallClocks.areAdjustable(cluster)) {
        load.addIdleGroups();
      }
      extras.start(load, cluster);
      if (plan.scenario().movesPartitions()) {
        extras.addMoves(load, cluster, journal);
      }
      awaitAcknowledged(load, FIRST_ACKNOWLEDGED);
      extras.forEach(ExtraWorkload::awaitStarted);
      if (plan.cpuPercent().isPresent()) {
        calibrate(load, plan.cpuPercent().getAsInt(), nemesis);
      }
      sampling.start(extras.topics());
      nemesis.mark("load", "");
      MachineCpu cpu = new MachineCpu();
      FaultSequence faults =
          new FaultSequence(
              plan.scenario(),
              plan.seed(),
              cluster,
              journal,
              nemesis,
              following(load),
              exits,
              sampling::atRest);
      try {
        faults.run(plan.faults(), plan.duration());
        nemesis.mark("healed", faults.injected() + " faults");
        if (plan.scenario().faults().stream().anyMatch(ScaleOut.class::isInstance)) {
          journal.say("sampling the remaining nodes under steady load");
          sampling.steadyPhase();
        }
        Shell.pause(LAST_LOAD_MILLIS);
      } catch (IOException e) {
        journal.say("RED " + e.getMessage());
        nemesis.mark("healed", "");
        nemesis.mark("stuck", String.valueOf(e.getMessage()));
      }
      nemesis.mark("unload", "");
      recordCpuUse(cpu.busyPercent(), nemesis);
      extras.forEach(ExtraWorkload::stopWriting);
      load.stop();
      exits.check();
      journal.say(load.acknowledged() + " records acknowledged, " + faults.injected() + " faults");
    }
    if (!plan.extras().isEmpty() || plan.scenario().movesPartitions()) {
      journal.say("waiting for the extra workloads to finish");
      extras.forEach(ExtraWorkload::settle);
    }
    String problem = Quiescence.await(addresses(cluster), access, info.limits().healSeconds());
    nemesis.mark(problem.isEmpty() ? "quiescent" : "stuck", problem);
    sampling.atRestNow();
    try {
      readBack(cluster, access, problem.isEmpty() ? READ_MAX : READ_MAX_WHEN_STUCK, info, exits);
    } catch (FunesException e) {
      journal.say("RED the final read failed: " + e.getMessage());
      nemesis.mark("red", "the final read failed: " + e.getMessage());
    }
  }

  private void calibrate(Workload load, int cpuPercent, NemesisLog nemesis) throws IOException {
    boolean isFinal = WorkloadTurns.of(plan.extras()).size() <= 1;
    LoadCalibration.Result found =
        new LoadCalibration(cpuPercent, ScenarioLoads.calibratedShareMin(plan.extras()), isFinal)
            .find(share -> {
              load.setWriteShare(share);
              MachineCpu cpu = new MachineCpu();
              Shell.pause(LoadCalibration.ROUND_MILLIS);
              double busy = cpu.busyPercent();
              journal.say("  " + LoadCalibration.describe(share, busy));
              return busy;
            });
    if (found.isCalibrated()) {
      journal.say("calibrated: " + found.text());
      nemesis.mark(LoadMarks.CALIBRATED, found.text());
      return;
    }
    String problem = "the CPU use did not settle at %d%%: %s".formatted(cpuPercent, found.text());
    if (!isFinal) {
      // No client may outlive this cluster, and reach that of the first turn.
      extras.forEach(ExtraWorkload::stopWriting);
      load.stop();
      extras.forEach(ExtraWorkload::settle);
      throw new WorkloadTurns.NeededException(problem);
    }
    journal.say(problem + "; the run checks everything but the waits");
    nemesis.mark(LoadMarks.UNCALIBRATED, problem);
  }

  private void recordCpuUse(double busyPercent, NemesisLog nemesis) {
    String use = "the load and the faults used %.0f%% of the CPU".formatted(busyPercent);
    journal.say(use);
    if (plan.cpuPercent().isEmpty() && busyPercent > OVERLOAD_PERCENT) {
      nemesis.mark(LoadMarks.OVERLOADED, use);
    }
  }

  /** Creates the workload's user if the cluster has security. */
  private ClientAccess access(ChaosCluster cluster) throws IOException {
    SecuritySetup security = cluster.security();
    if (security == null) {
      return ClientAccess.PLAINTEXT;
    }
    security.addUser(cluster.servers(), ScenarioLoads.TOPIC_PREFIX);
    if (plan.extras().contains(OptionalWorkload.TRANSACTIONS)) {
      security.allowTransactions(cluster.servers(), ScenarioLoads.TOPIC_PREFIX);
    }
    journal.say("security is on: requests without credentials or rights are rejected");
    int node = cluster.nodeIds().getFirst();
    return new SecureAccess(
        security.ca(),
        SecuritySetup.USER,
        security.password(),
        security::asAdmin,
        security.nodeCertificate(node),
        security.nodeKey(node));
  }

  /** The load reads from nodes that join, too. */
  private static MembershipListener following(Workload load) {
    return new MembershipListener() {
      @Override
      public void joined(ChaosNode node) {
        load.addNode(address(node));
      }

      @Override
      public void left(int nodeId) {
        load.removeNode(nodeId);
      }
    };
  }

  /**
   * @param timeout for each replica
   */
  private void readBack(
      ChaosCluster cluster,
      ClientAccess access,
      Duration timeout,
      RunInfo info,
      UnexpectedExits exits)
      throws IOException {
    journal.say("reading everything from every node");
    FinalReads.fromNodes(addresses(cluster), access, timeout, info, history, clock);
    extras.forEach(workload -> workload.readAll(timeout));
    exits.check();
    Map<Integer, Path> data = new TreeMap<>();
    for (ChaosNode node : cluster.nodes()) {
      node.stopAndHold();
      data.put(node.id(), node.disk().data());
    }
    journal.say("verifying the files of the stopped nodes");
    FinalReads.fromFiles(
        plan.funes(),
        data,
        info,
        history,
        clock,
        (node, partition, end, sha256) ->
            extras.forEach(workload -> workload.verified(node, partition, end, sha256)));
    if (plan.extras().contains(OptionalWorkload.BACKUPS)) {
      journal.say("restoring and verifying the backups");
    }
    extras.forEach(ExtraWorkload::finish);
  }

  private void awaitAcknowledged(Workload load, long count) throws IOException {
    for (int i = 0; load.acknowledged() < count || !load.hasKafkaStarted(); i++) {
      if (i == FIRST_SECONDS_MAX * 10) {
        throw new IOException(
            "%s was acknowledged in %d s"
                .formatted(
                    load.hasKafkaStarted() ? "too little" : "no Kafka record", FIRST_SECONDS_MAX));
      }
      Shell.pause(100);
    }
  }

  private static List<NodeAddress> addresses(ChaosCluster cluster) {
    return cluster.nodes().stream().map(ScenarioRun::address).toList();
  }

  private static NodeAddress address(ChaosNode node) {
    return new NodeAddress(node.id(), node.address().host(), node.address().port());
  }
}
