package dev.funes.chaos.workload;

import dev.funes.chaos.cluster.BackupCommands;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.StoreDirectory;
import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.StoreOp.Contents;
import dev.funes.chaos.history.StoreOp.Restored;
import dev.funes.chaos.history.StoreOp.Setup;
import dev.funes.chaos.history.StoreOp.Unusable;
import dev.funes.chaos.history.StoreOp.Verified;
import dev.funes.client.Admin;
import dev.funes.client.CleanupSettings;
import dev.funes.client.FunesException;
import dev.funes.client.LocalRetention;
import dev.funes.client.LogPosition;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSchema;
import dev.funes.client.TopicSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The workloads that use the object store: tiering, backups and outages of the store. */
public final class StoreWorkload implements ExtraWorkload {
  private static final long SEGMENT_MILLIS = 4_000;
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

  /** Each restore starts a node and reads all of its records. */
  private static final int RESTORES_MAX = 4;

  private final StoreRun run;
  private final Setup setup;
  private final HealingWaits waits;
  private final BackupCommands commands;
  private final TierWriter writer;
  private final TierReader reader;
  private final StoreOutages outages;
  private final BackupTaker backups;

  private StoreWorkload(
      WorkloadContext shared, Setup setup, ChaosCluster cluster, StoreDirectory store) {
    this.run = new StoreRun(shared, EventLog.open(shared.dir, StoreOp.class), cluster.admin());
    this.setup = setup;
    this.waits = new HealingWaits(shared, "store");
    this.commands = new BackupCommands(cluster, store);
    this.writer = new TierWriter(run);
    this.reader = new TierReader(run);
    this.outages = new StoreOutages(run, cluster, store, writer);
    this.backups = new BackupTaker(run);
  }

  /** Starts tiering. Backups and outages begin in {@link #awaitStarted}. */
  public static StoreWorkload start(
      Workload beside, ChaosCluster cluster, StoreDirectory store, Set<OptionalWorkload> chosen) {
    Setup setup =
        new Setup(
            beside.shared().clock.nanos(),
            chosen.contains(OptionalWorkload.TIERING),
            chosen.contains(OptionalWorkload.BACKUPS),
            chosen.contains(OptionalWorkload.FAILING_STORE));
    StoreWorkload workload = new StoreWorkload(beside.shared(), setup, cluster, store);
    workload.run.log().add(setup);
    if (setup.tiering()) {
      try (Admin admin = beside.adminForTopics()) {
        admin.createTopic(
            StoreOp.TIERED_TOPIC,
            StoreOp.TIERED_PARTITIONS,
            TopicSettings.DEFAULTS.withSegmentMillis(SEGMENT_MILLIS),
            CleanupSettings.DEFAULTS,
            TopicSchema.NONE,
            LocalRetention.DEFAULTS.withMillis(StoreRun.LOCAL_RETENTION.toMillis()));
      }
      workload.writer.start();
      workload.reader.start();
    }
    return workload;
  }

  @Override
  public List<String> topics() {
    return List.of(StoreOp.TIERED_TOPIC);
  }

  @Override
  public void awaitStarted() {
    if (setup.backups()) {
      backups.start();
      waits.require("the first backup", () -> !backups.completed().isEmpty());
    }
    if (setup.tiering()) {
      waits.require("a read from the object store", reader::hasRead);
    }
    if (setup.failing()) {
      outages.start();
    }
  }

  @Override
  public void stopWriting() {
    clients().forEach(WorkloadClient::stop);
  }

  /** Waits until the tiered records have left the nodes, so that the final read uses the store. */
  @Override
  public void settle() {
    waits.stop(clients());
    if (setup.tiering()) {
      waits.require(
          "the tiered records to leave the nodes",
          () -> IntStream.range(0, StoreOp.TIERED_PARTITIONS).allMatch(this::isRemote));
    }
  }

  private boolean isRemote(int partition) {
    long localStart = run.localStartOffset(partition);
    return run
        .admin()
        .listOffsets(
            Map.of(new TopicPartition(StoreOp.TIERED_TOPIC, partition), new LogPosition.End()))
        .values()
        .stream()
        .allMatch(end -> end.offset() == localStart);
  }

  @Override
  public void readAll(Duration timeout) {
    for (int i = 0; setup.tiering() && i < StoreOp.TIERED_PARTITIONS; i++) {
      try {
        reader.readAll(i, READ_TIMEOUT);
      } catch (FunesException e) {
        waits.fail("the final read of the tiered topic failed: " + e.getMessage());
      }
    }
  }

  /** Restores the last backup and others at even distances, and verifies the rest. */
  @Override
  public void finish() {
    List<String> newestFirst = backups.completed().reversed();
    int distance = Math.ceilDiv(newestFirst.size(), RESTORES_MAX);
    for (int i = 0; i < newestFirst.size(); i++) {
      String backup = newestFirst.get(i);
      try {
        if (i % distance == 0) {
          List<Contents> found = commands.restore(backup, new RestoredReads(run.shared())::readAll);
          run.log().add(new Restored(run.now(), backup, found));
        } else {
          commands.verify(backup);
          run.log().add(new Verified(run.now(), backup));
        }
      } catch (IOException | FunesException e) {
        run.log().add(new Unusable(run.now(), backup, String.valueOf(e.getMessage())));
      }
    }
  }

  private List<WorkloadClient> clients() {
    return List.of(writer, reader, outages, backups);
  }

  @Override
  public void close() {
    stopWriting();
    run.admin().close();
    waits.close();
    run.log().close();
  }
}
