package dev.funes.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.schema.SchemaIds;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.replication.backup.RestorePlan;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreSettings;
import dev.funes.time.ClockFile;
import dev.funes.time.TimeState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Fills the directories of one node of a new cluster from a backup. Methods throw {@link
 * StartException} if the node must not be restored. Not thread-safe.
 */
public final class NodeRestore {
  /** The progress of the restore in a data directory. */
  public enum Stage {
    EMPTY,
    INTERRUPTED,
    RESTORED
  }

  /** A part of a restore that the caller supplies. */
  @FunctionalInterface
  public interface Step {
    void run() throws IOException;
  }

  private final NodeConfig config;
  private final RestorePlan plan;

  /** Prepares the restore without writing anything. */
  public NodeRestore(NodeConfig config, RestorePlan plan) {
    this.config = config;
    this.plan = plan;
  }

  /** Returns the backup id of a finished or unfinished restore, or null if there is none. */
  public static @Nullable String backupOf(NodeConfig config) throws IOException {
    RestoreMark mark = RestoreMark.read(config.data());
    return mark == null ? null : mark.backupId();
  }

  /** Returns the gap of the restore that {@link #backupOf} has found. */
  public static OffsetGap gapOf(NodeConfig config) throws IOException {
    return RestoreMark.readGap(config.data());
  }

  /** Returns the id of a node's data directory; null unless that is readable on this host. */
  public static @Nullable String dataIdOf(NodeConfig config) throws IOException {
    IdentityFile file =
        Files.isReadable(config.data().resolve(IdentityFile.NAME))
            ? IdentityFile.find(config.data())
            : null;
    return (file != null
            && file.json().path("cluster").asText().equals(config.placement().clusterId()))
        ? file.json().path("dataId").textValue()
        : null;
  }

  public NodeConfig config() {
    return config;
  }

  public long sizeBytes() {
    return plan.sizeBytes(config.self());
  }

  /** Checks the configuration and the directories, and writes nothing. */
  public Stage check() throws IOException {
    checkConfig();
    RestoreMark mark = RestoreMark.read(config.data());
    if (mark == null) {
      requireEmpty();
    } else if (mark.fingerprint() != plan.fingerprint()) {
      throw new StartException(
          "%s: holds a restore of backup %s that differs in its backup, nodes, --label or --offset-gap; use an empty directory"
              .formatted(config.data(), mark.backupId()));
    } else if (mark.finished()) {
      return Stage.RESTORED;
    }
    try (ObjectStore tier = openTier()) {
      requireUnclaimed(tier, mark);
    }
    return mark == null ? Stage.EMPTY : Stage.INTERRUPTED;
  }

  /**
   * Starts or resumes the restore. Progress is reported in increments that count towards {@link
   * #sizeBytes}.
   *
   * @param hold how long after the node's start expiry continues from the time of the backup
   * @param lastStep must succeed before the node can start
   */
  public void run(LongConsumer progress, Duration hold, Step lastStep) throws IOException {
    try (DataDirectory directory = DataDirectory.open(config.data());
        ObjectStore tier = openTier()) {
      if (check() == Stage.RESTORED) {
        return;
      }
      directory.add(config.raftData());
      if (config.security() != null) {
        DataDirectory.makePrivate(config.data());
        DataDirectory.makePrivate(config.raftData());
      }
      RestoreMark mark = RestoreMark.read(config.data());
      if (mark == null) {
        mark = RestoreMark.create(plan.backupId(), plan.fingerprint());
        mark.begin(config.data(), plan.gap());
      }
      plan.write(
          new RestorePlan.Target(config.self(), config.data(), config.raftData(), tier),
          SchemaIds.skip(plan.catalog(), plan.gap().ids()),
          progress);
      if (hold.isPositive()) {
        ClockFile.write(config.raftData(), TimeState.paused(plan.timeMillis(), hold));
      }
      if (tier != null) {
        requireUnclaimed(tier, mark);
        tier.put(claimKey(), claim(mark));
      }
      NodeIdentity.create(config, foundingCount(), plan.featureLevel())
          .withDataId(mark.dataId().toString())
          .withFeatureLevel(plan.featureLevel())
          .write(config.data());
      lastStep.run();
      mark.finish(config.data());
    }
  }

  private void checkConfig() {
    if (config.join()) {
      throw new StartException("'join' must not be set, because a restore creates a new cluster");
    }
    if (config.raftGroupsGiven() && config.placement().dataRaftGroupCount() != foundingCount()) {
      throw new StartException(
          "the cluster of the backup was founded with %d raft groups, but 'raft-groups' is %d; remove the setting"
              .formatted(foundingCount(), config.placement().dataRaftGroupCount()));
    }
    if (plan.hasTier() && config.objectStore() == null) {
      throw new StartException(
          "the backup has records in tiered storage, so the configuration must set 'object-store'");
    }
  }

  private void requireEmpty() throws IOException {
    Path data = config.data();
    if (!StartupCheck.isNew(data) || Files.exists(data.resolve("groups"))) {
      throw new StartException(
          data + ": holds the data of a node; a restore needs a new directory");
    }
    if (RaftData.hasLogs(config.raftData())) {
      throw new StartException(
          config.raftData() + ": holds Raft logs; a restore needs a new directory");
    }
    Path existing = data;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    long free = Files.getFileStore(existing).getUsableSpace();
    if (free < plan.diskBytes(config.self())) {
      throw new StartException(
          "%s: the restore needs %d bytes, but %d are free"
              .formatted(data, plan.diskBytes(config.self()), free));
    }
  }

  /** Two restores with one fingerprint would share a namespace, and delete each other's objects. */
  private void requireUnclaimed(@Nullable ObjectStore tier, @Nullable RestoreMark mark)
      throws IOException {
    if (tier != null
        && tier.stat(claimKey()).isPresent()
        && (mark == null || !Arrays.equals(tier.get(claimKey()), claim(mark)))) {
      throw new StartException(
          "node %s was already restored from this backup into the same object store, and two clusters must not share their tiered segments; restore every node with a new --label"
              .formatted(config.self()));
    }
  }

  private @Nullable ObjectStore openTier() {
    StoreSettings settings = config.objectStore();
    return plan.hasTier() && settings != null ? settings.open() : null;
  }

  private int foundingCount() {
    return plan.placement().hashedRaftGroups().size();
  }

  private String claimKey() {
    return "restores/" + plan.name() + "-node-" + config.self();
  }

  private static byte[] claim(RestoreMark mark) {
    return mark.dataId().toString().getBytes(UTF_8);
  }
}
