package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.RaftLogFiles;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.client.Admin;
import dev.funes.client.CopyDescription;
import dev.funes.client.FunesException;
import dev.funes.client.NodeAddress;
import dev.funes.client.PartitionDescription;
import dev.funes.client.RaftReplicaDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Pauses a follower with SIGSTOP until its leader has purged the entries that it lacks. The running
 * process then has to install a checkpoint and to apply entries again.
 *
 * <p>The pause starts shortly before the follower rolls its Raft log. The entries that wait in its
 * socket then often complete the file, and the checkpoint arrives while the new file is empty.
 *
 * @param topic its first partition must get enough load to roll the Raft log every few seconds
 */
public record PauseUntilCheckpoint(String name, String topic) implements Fault {
  /** A leader purges every 30 s. A node that is paused for a minute exits when it resumes. */
  private static final Duration PAUSE_MAX = Duration.ofSeconds(50);

  /** A leader keeps its Raft log for a minute after a follower has copied a checkpoint. */
  private static final Duration FIRST_PURGE_MAX = Duration.ofSeconds(150);

  private static final Duration ROLL_MAX = Duration.ofSeconds(30);
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);
  private static final int ATTEMPTS_MAX = 3;
  private static final long FILE_POLL_MILLIS = 20;
  private static final long STATUS_POLL_MILLIS = 200;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    return inject(context, ATTEMPTS_MAX);
  }

  private FaultEvidence inject(FaultContext context, int attemptsLeft) throws IOException {
    ChaosCluster cluster = context.cluster();
    PartitionDescription partition = describePartition(cluster);
    NodeAddress leader = partition.leader();
    if (leader == null) {
      throw new IOException(topic + "-0 has no leader");
    }
    int raftGroup = partition.raftGroup();
    ChaosNode follower =
        context.shuffled().stream()
            .filter(node -> node.id() != leader.nodeId())
            .findFirst()
            .orElseThrow(() -> new IOException("no follower of " + topic + "-0 is running"));
    awaitPurge(raftLog(cluster, leader.nodeId(), raftGroup), FIRST_PURGE_MAX);
    awaitNearlyFullFile(raftLog(cluster, follower.id(), raftGroup), context.random());
    // Leadership may have returned to the preferred leader, which could be the chosen follower.
    if (!leader.equals(describePartition(cluster).leader())) {
      if (attemptsLeft == 1) {
        throw new NoEvidenceException("the leader of " + topic + "-0 keeps changing");
      }
      return inject(context, attemptsLeft - 1);
    }

    context.begin(name, List.of(follower), FaultImpact.MINORITY);
    long logPosition = follower.logPosition();
    long begin = System.nanoTime();
    follower.signal("STOP");
    try {
      awaitPurge(raftLog(cluster, leader.nodeId(), raftGroup), PAUSE_MAX);
    } finally {
      follower.signal("CONT");
    }
    long pausedMillis = Duration.ofNanos(System.nanoTime() - begin).toMillis();

    CheckpointCatchUp catchUp = awaitRecovery(cluster, follower, raftGroup, logPosition);
    String text =
        "node %d was paused for %d ms; in raft group %d it then %s"
            .formatted(follower.id(), pausedMillis, raftGroup, catchUp.text());
    if (!catchUp.isRecovered()) {
      throw new StuckReplicaException(
          "replica not recovered after %d s: %s".formatted(RECOVERY_MAX.toSeconds(), text));
    }
    return new FaultEvidence(text);
  }

  private PartitionDescription describePartition(ChaosCluster cluster) throws IOException {
    try (Admin admin = cluster.admin()) {
      return admin.describeTopic(topic).partitions().getFirst();
    } catch (FunesException e) {
      throw new IOException("cannot describe " + topic + ": " + e.getMessage(), e);
    }
  }

  private static RaftLogFiles raftLog(ChaosCluster cluster, int nodeId, int raftGroup) {
    return RaftLogFiles.of(cluster.node(nodeId).disk().data(), cluster.clusterId(), raftGroup);
  }

  /** Measures how long one file takes to fill, then waits for most of that time. */
  private static void awaitNearlyFullFile(RaftLogFiles log, RandomGenerator random)
      throws IOException {
    awaitRoll(log, deadline(ROLL_MAX));
    long begin = System.nanoTime();
    awaitRoll(log, deadline(ROLL_MAX));
    long fillMillis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
    Shell.pause(fillMillis * random.nextInt(65, 90) / 100);
  }

  /** Entries that still reach the follower's socket may be in the file after the open one. */
  private static void awaitPurge(RaftLogFiles leaderLog, Duration limit) throws IOException {
    long deadlineNanos = deadline(limit);
    awaitRoll(leaderLog, deadlineNanos);
    long next = leaderLog.lastStartIndex();
    while (leaderLog.firstStartIndex() <= next) {
      pollAgain(deadlineNanos, "the leader did not purge " + leaderLog.directory());
    }
  }

  private static void awaitRoll(RaftLogFiles log, long deadlineNanos) throws IOException {
    long open = log.lastStartIndex();
    while (log.lastStartIndex() <= open) {
      pollAgain(deadlineNanos, "the load did not fill a file of " + log.directory());
    }
  }

  private static void pollAgain(long deadlineNanos, String failure) throws IOException {
    if (System.nanoTime() - deadlineNanos >= 0) {
      throw new NoEvidenceException(failure + " in time");
    }
    Shell.pause(FILE_POLL_MILLIS);
  }

  private static long deadline(Duration fromNow) {
    return System.nanoTime() + fromNow.toNanos();
  }

  /**
   * Returns the follower's state when it has recovered or the time is up. The time does not run
   * while its first copy advances. Later copies are the very symptom of a stuck follower.
   */
  private static CheckpointCatchUp awaitRecovery(
      ChaosCluster cluster, ChaosNode follower, int raftGroup, long logPosition)
      throws IOException {
    long deadlineNanos = deadline(RECOVERY_MAX);
    long mostCopiedBytes = 0;
    try (Admin admin = cluster.admin()) {
      while (true) {
        Optional<RaftReplicaDescription> replica = describeReplica(admin, follower, raftGroup);
        long applied = replica.map(RaftReplicaDescription::appliedIndex).orElse(-1L);
        long copiedBytes =
            replica.map(RaftReplicaDescription::copying).map(CopyDescription::doneBytes).orElse(0L);
        CheckpointCatchUp catchUp =
            CheckpointCatchUp.of(raftGroup, applied, follower.logSince(logPosition));
        if (catchUp.copies() == 0 && copiedBytes > mostCopiedBytes) {
          mostCopiedBytes = copiedBytes;
          deadlineNanos = deadline(RECOVERY_MAX);
        }
        if (catchUp.isRecovered() || System.nanoTime() - deadlineNanos >= 0) {
          return catchUp;
        }
        Shell.pause(STATUS_POLL_MILLIS);
      }
    }
  }

  /** Returns an empty result if the cluster does not respond. */
  private static Optional<RaftReplicaDescription> describeReplica(
      Admin admin, ChaosNode node, int raftGroup) {
    try {
      return admin.describeCluster().raftGroups().stream()
          .filter(group -> group.raftGroup() == raftGroup)
          .flatMap(group -> group.replicas().stream())
          .filter(replica -> replica.address().nodeId() == node.id())
          .findFirst();
    } catch (FunesException e) {
      return Optional.empty();
    }
  }
}
