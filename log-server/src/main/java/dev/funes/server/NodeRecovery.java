package dev.funes.server;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.move.PartitionRows;
import dev.funes.broker.queue.engine.rows.RecoveredSlots;
import dev.funes.broker.schema.SchemaIds;
import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.ClusterView;
import dev.funes.identity.PeerIdentity;
import dev.funes.identity.StoredIdentity;
import dev.funes.replication.recovery.RecoveryPlan;
import dev.funes.server.grpc.peer.IdentitySurvey;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.store.ObjectStore;
import dev.funes.time.ClockFile;
import dev.funes.time.TimeState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the directories of one stopped node into the first node of a new cluster. Methods throw
 * {@link StartException} if that must not happen. Not thread-safe.
 */
public final class NodeRecovery implements AutoCloseable {
  private final NodeConfig config;
  private final RecoveryFiles files;
  private final DataDirectory locks;
  private final String dataId = UUID.randomUUID().toString();
  private ClusterMembers members = ClusterMembers.NONE;
  private @Nullable ObjectStore tier;
  private @Nullable RecoveryPlan plan;

  /** Locks the node's directories. */
  public NodeRecovery(NodeConfig config) throws IOException {
    this.config = config;
    this.files = new RecoveryFiles(config.data(), config.raftData());
    if (!isInterrupted()) {
      RestoreMark.requireNoneUnfinished(config.data());
      RaftData.requireOwn(config, identity());
    }
    this.locks = DataDirectory.open(config.data());
    try {
      locks.add(config.raftData());
    } catch (StartException e) {
      locks.close();
      throw e;
    }
  }

  private NodeIdentity identity() throws IOException {
    NodeIdentity found = NodeIdentity.read(config.data(), config);
    if (found == null) {
      throw new StartException(
          config.data() + ": has no data of a node; run the command where the surviving disk is");
    }
    return found;
  }

  /** True if only {@link #install} is left to do. */
  public boolean isInterrupted() {
    return RecoveryFiles.isUnfinished(config.data());
  }

  /** True if the node was recovered, and has not started since. */
  public boolean isFinished() throws IOException {
    StoredIdentity stored = isInterrupted() ? null : StoredIdentity.read(config.raftData());
    return stored != null
        && stored.identity().isRecovered()
        && stored.identity().own().seenMillis() == 0;
  }

  /** Prepares the recovery in working directories. */
  public RecoveryPlan plan(RecoveryPlan.GapChoice gap) throws IOException {
    members =
        ClusterMembers.NONE.withFounded().withUuid(files.begin()).withDataId(config.self(), dataId);
    requireOwner();
    tier = config.objectStore() == null ? null : config.objectStore().open();
    RecoveryPlan prepared =
        new RecoveryPlan(
            new RecoveryPlan.Request(
                config.endpoint(),
                config.placement(),
                members,
                new RecoveryPlan.NodeFiles(config.data(), config.raftData()),
                files.work(),
                tier,
                PartitionRows::ofQueues,
                new RecoveredSlots()));
    plan = prepared;
    prepared.prepare(gap);
    return prepared;
  }

  /** The node could not write to files that root has created. */
  private void requireOwner() throws IOException {
    Path groups = config.data().resolve("groups");
    if (Files.exists(groups)
        && !Files.getOwner(groups).equals(Files.getOwner(files.work().data()))) {
      throw new StartException(
          "%s: belongs to the user %s; run the command as that user"
              .formatted(groups, Files.getOwner(groups).getName()));
    }
  }

  /** A node that still runs may have later data, or be a majority together with this one. */
  public void requireOthersStopped() throws IOException, InterruptedException {
    StoredIdentity own = IdentityCheck.load(config, identity());
    PeerDialer dialer = PeerDialer.of(config.security() == null ? null : config.security().load());
    var peers = new PeerComparison(config, dialer);
    var survey =
        IdentitySurvey.ask(dialer, null, peers.addresses(own), StartupCheck.CONTACT_MILLIS, false);
    if (survey.hasOlderVersion()) {
      throw new StartException("a node of an older version is running; stop all nodes first");
    }
    for (PeerIdentity peer : peers.responses(own, survey)) {
      if (peer.own().seenMillis() > 0) {
        throw new StartException(
            "node %s of cluster %s is running at %s; if a majority of the nodes still has its data, start those instead, and otherwise stop all nodes first"
                .formatted(peer.id(), peer.label(), peer.node().clientAddress()));
      }
    }
  }

  /**
   * Writes the plan, after which the node cannot start until {@link #install} has run.
   *
   * @param hold how long after the node's start expiry continues from its last change
   */
  public void commit(Duration hold, LongConsumer progress) throws IOException {
    RecoveryPlan prepared = requireNonNull(plan);
    files.keep(members.uuid());
    prepared.write(SchemaIds.skip(prepared.catalog(), prepared.gap().ids()), progress);
    TimeState time =
        hold.isPositive() && prepared.timeMillis() > 0
            ? TimeState.paused(prepared.timeMillis(), hold)
            : ClockFile.read(config.raftData());
    if (time != null) {
      ClockFile.write(files.work().raftData(), time);
    }
    ClusterView former = prepared.former();
    NodeIdentity node =
        NodeIdentity.create(
                config, former.placement().hashedRaftGroups().size(), former.featureLevel())
            .withDataId(dataId)
            .withFeatureLevel(former.featureLevel())
            .asStarted();
    node.write(files.work().data());
    node.write(files.work().raftData());
    String formerUuid = former.members().uuid();
    PeerIdentity identity =
        PeerIdentity.ofEmpty(node.cluster(), config.endpoint(), dataId)
            .having(members)
            .inRecovery(members.uuid(), formerUuid.isEmpty() ? PeerIdentity.NO_UUID : formerUuid);
    new StoredIdentity(identity, config.placement().nodes()).write(files.work().raftData());
    files.commit();
  }

  /** Replaces the node's data, and returns the directory that has the old data. */
  public Path install() throws IOException {
    return files.install(RecoveryFiles::rename);
  }

  /** Deletes the working directories, unless the recovery is committed. */
  @Override
  public void close() throws IOException {
    try (locks;
        ObjectStore _ = tier) {
      if (plan != null) {
        plan.close();
      }
      files.discard();
    }
  }
}
