package dev.funes.raft.ratis;

import dev.funes.cluster.RaftGroupId;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that Ratis installs a checkpoint that was fetched. Once it has requested a checkpoint,
 * Ratis accepts no entries until the leader notifies it again that its Raft log starts too late. A
 * new leader with a longer Raft log never sends that notification, so this node sends it to itself
 * on that leader's behalf. Thread-safe.
 */
final class SnapshotInstall {

  /** Long enough for a leader to send several notifications, if it sends any. */
  static final int WAIT_MILLIS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstall.class);
  private static final long DISCARD_SECONDS_MAX = 60;

  private final RaftGroupId group;
  private final AtomicLong fetches = new AtomicLong();
  private volatile long fetched; // the number of the fetch that awaits installation, or 0
  private volatile @Nullable TermIndex checkpoint; // the most recently fetched

  SnapshotInstall(RaftGroupId group) {
    this.group = group;
  }

  /**
   * Reports a fetched checkpoint, and sends notifications until Ratis installs it.
   *
   * @param first the first log entry of the leader that requested the fetch
   * @param copied the last entry that the checkpoint includes
   */
  void ensureInstalled(
      RaftServer server,
      org.apache.ratis.protocol.RaftGroupId ratisGroup,
      TermIndex first,
      TermIndex copied) {
    checkpoint = copied;
    long fetch = fetches.incrementAndGet();
    fetched = fetch;
    Thread.ofPlatform()
        .daemon()
        .name("raft-changeover-" + group)
        .start(() -> {
          try {
            TimeUnit.MILLISECONDS.sleep(WAIT_MILLIS);
            while (fetched == fetch && notifySelf(server, ratisGroup, first)) {
              TimeUnit.MILLISECONDS.sleep(WAIT_MILLIS);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** Ratis is about to install the checkpoint: removes the Raft log that it replaces. */
  void discardLog(RaftLog log) throws ExecutionException, TimeoutException {
    try {
      discard(log, Objects.requireNonNull(checkpoint));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("raft group " + group + " is closing", e);
    }
  }

  /**
   * Empties a running Raft log unless it continues the checkpoint, and waits until its writer
   * thread is idle. No entry may be appended meanwhile. Ratis 3.3.1 on its own keeps every file
   * that extends past the checkpoint, and drops whatever its writer has queued, including the
   * renaming and deletion of files.
   */
  private static void discard(RaftLog log, TermIndex checkpoint)
      throws ExecutionException, InterruptedException, TimeoutException {
    boolean continues = log.contains(checkpoint) && log.getNextIndex() > checkpoint.getIndex() + 1;
    long start = log.getStartIndex();
    if (start != RaftLog.INVALID_LOG_INDEX && !continues) {
      log.truncate(start).get(DISCARD_SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  /** Stops the notifications, because the checkpoint is installed or the group is closed. */
  void finish() {
    fetched = 0;
  }

  /** Sends the notification to the local server. Returns false if the group is closed. */
  private boolean notifySelf(
      RaftServer server, org.apache.ratis.protocol.RaftGroupId ratisGroup, TermIndex first) {
    DivisionInfo info;
    try {
      info = server.getDivision(ratisGroup).getInfo();
    } catch (IOException e) {
      LOG.debug("raft group {} is closed", group, e);
      return false;
    }
    long term = info.getCurrentTerm();
    RaftPeerId leader = info.getLeaderId();
    if (leader == null || leader.equals(server.getId()) || term != info.getCurrentTerm()) {
      return true; // Retry when another node is known to lead this exact term.
    }
    try {
      var reply = server.installSnapshot(notice(server, ratisGroup, term, leader, first));
      LOG.info(
          "raft group {}: leader {} has not requested installation of the copied checkpoint: {}",
          group,
          leader,
          reply.getResult());
    } catch (IOException | RuntimeException e) {
      LOG.warn("raft group {}: failed to install the copied checkpoint", group, e);
    }
    return true;
  }

  private static InstallSnapshotRequestProto notice(
      RaftServer server,
      org.apache.ratis.protocol.RaftGroupId ratisGroup,
      long term,
      RaftPeerId leader,
      TermIndex first) {
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(leader.toByteString())
                .setReplyId(server.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(ratisGroup.toByteString())))
        .setLeaderTerm(term)
        .setNotification(
            NotificationProto.newBuilder()
                .setFirstAvailableTermIndex(
                    TermIndexProto.newBuilder()
                        .setTerm(first.getTerm())
                        .setIndex(first.getIndex())))
        .build();
  }
}
