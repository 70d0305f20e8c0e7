package dev.funes.raft.ratis;

import dev.funes.raft.ReplicaProgress;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.DataQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates entries to one follower, and recovers in five cases where Ratis gets stuck:
 *
 * <ul>
 *   <li>The appender throws. Ratis replaces a failed appender, but not for a node that is still
 *       being added. That node would never catch up, and would block all other membership changes.
 *       One cause is {@code updateIncreasingly for nextIndex}, when the follower installs a
 *       checkpoint while older entries are being read for it; the retry starts after the
 *       checkpoint. Another is reading evicted entries ({@link AppliedEntries}) from a file whose
 *       tail is being written.
 *   <li>The follower has lost acknowledged entries at the end of its log. Ratis accepts the lower
 *       index only in a response to entries, but after some errors it backs off for longer than the
 *       heartbeat interval and sends only heartbeats.
 *   <li>The follower's log and checkpoint end just before the leader's first entry. The leader
 *       cannot send that entry, because it does not know the previous entry's term. But when it
 *       reports its first index, the follower always responds that it needs no checkpoint.
 *   <li>The leader has purged the entry that it expects the follower to need, but the follower has
 *       later ones: responses were lost, or the appender was restarted and begins at index 0. The
 *       follower declines the checkpoint, and Ratis keeps offering one instead of sending entries.
 *   <li>A read barrier requests a heartbeat while entries are being read. Ratis discards them, so
 *       frequent barriers keep a follower from catching up.
 * </ul>
 */
public class RetryingAppender extends GrpcLogAppender {

  private static final Logger LOG = LoggerFactory.getLogger(RetryingAppender.class);

  /**
   * Each failure leaks one of the {@link RatisSettings#OUTSTANDING_APPENDS_MAX} request slots.
   * After this many, it is better to let Ratis replace the appender.
   */
  private static final int FAILURES_MAX = RatisSettings.OUTSTANDING_APPENDS_MAX / 2;

  /** Ratis' private buffer of the entries for the next request. */
  private static final Field BUFFER_FIELD = bufferField();

  private static final long REJECTION_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * The interval between notifications to a follower that is copying a checkpoint. Ratis would send
   * over a hundred a second, and the follower writes and fsyncs a file for each.
   */
  private static final long NOTIFY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private @Nullable Rejection first;
  private long firstNanos;
  private long notifiedNanos = System.nanoTime() - NOTIFY_INTERVAL_NANOS;
  // The first entry that this node can send, while the follower appears to need earlier ones.
  private volatile @Nullable TermIndex notifiedFirst;
  private final long term;
  private volatile @Nullable Thread builder; // Set while it builds a request.
  private boolean readsEntries; // Only for that thread.

  RetryingAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
    super(server, leader, follower);
    this.term = server.getInfo().getCurrentTerm();
  }

  /** The term of the leadership that this appender belongs to. */
  public long term() {
    return term;
  }

  /** A response to a heartbeat has no match index, so the commit index counts as well. */
  public ReplicaProgress.Follower follower() {
    FollowerInfo follower = getFollower();
    return new ReplicaProgress.Follower(
        RatisIds.node(follower.getId().toString()),
        Math.max(follower.getMatchIndex(), follower.getCommitIndex()),
        follower.getLastRpcResponseTime().elapsedTimeMs()
            >= getServer().properties().maxRpcTimeoutMs(),
        notifiedFirst != null);
  }

  /**
   * Rewinds to the follower's index if it keeps reporting the same loss of acknowledged entries.
   * One report is not enough: heartbeats have their own connection and can overtake entries, and
   * responses can be late.
   *
   * @param requestFirstIndex the first index of the rejected request; {@link
   *     RaftLog#INVALID_LOG_INDEX} for a heartbeat or a request that is no longer pending
   * @param replyNextIndex an upper bound on the end of the follower's log
   */
  @Override
  protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
    Rejection rejection = new Rejection(replyNextIndex, getFollower().getMatchIndex());
    if (requestFirstIndex == RaftLog.INVALID_LOG_INDEX && isPersistentLoss(rejection)) {
      LOG.warn(
          "{}: the follower has lost acknowledged entries {} to {}; resending them",
          this,
          replyNextIndex,
          rejection.acknowledged());
      return replyNextIndex;
    }
    return super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
  }

  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    builder = Thread.currentThread();
    readsEntries = false;
    try {
      return super.newAppendEntriesRequest(callId, heartbeat);
    } finally {
      builder = null;
    }
  }

  /**
   * Ratis reads entries until this has fallen to half of its first value, and discards them if it
   * is then 0.
   */
  @Override
  public long getHeartbeatWaitTimeMs() {
    long millis = super.getHeartbeatWaitTimeMs();
    if (!Thread.currentThread().equals(builder)) {
      return millis;
    }
    readsEntries |= millis > 1;
    return readsEntries ? Math.max(1, millis) : millis;
  }

  /**
   * Ratis returns true whenever the connection is down. With nothing to send, its thread then spins
   * until the next heartbeat.
   */
  @Override
  public boolean shouldSendAppendEntries() {
    return hasAppendEntries() || getHeartbeatWaitTimeMs() <= 0;
  }

  private record Rejection(long nextIndex, long acknowledged) {}

  /** Returns true if the follower has reported the same loss for {@link #REJECTION_NANOS}. */
  private synchronized boolean isPersistentLoss(Rejection rejection) {
    long now = System.nanoTime();
    if (!rejection.equals(first)) {
      first = rejection;
      firstNanos = now;
    }
    return rejection.nextIndex() <= rejection.acknowledged() && now - firstNanos >= REJECTION_NANOS;
  }

  /**
   * Returns the first entry that this node can send, or null if the follower needs no checkpoint.
   * Throttles the notifications by blocking the appender thread, which has nothing else to send.
   */
  @Override
  public @Nullable TermIndex shouldNotifyToInstallSnapshot() {
    TermIndex first = firstToSend();
    notifiedFirst = first;
    if (first != null) {
      LockSupport.parkNanos(notifiedNanos + NOTIFY_INTERVAL_NANOS - System.nanoTime());
      notifiedNanos = System.nanoTime();
    }
    return first;
  }

  /**
   * Continues with the entry that the last notification named, because the follower has it. The
   * appender thread is waiting for that response meanwhile.
   */
  void checkpointDeclined() {
    TermIndex known = notifiedFirst;
    if (known != null) {
      getFollower().updateNextIndex(Math.min(known.getIndex(), getRaftLog().getNextIndex()));
    }
  }

  /**
   * Builds the same request as Ratis, but without the server's lock. A leader that steps down holds
   * that lock until this thread exits or five seconds pass, and the group has no leader meanwhile.
   * The request carries the term of this leadership, not the server's current term.
   */
  @Override
  public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
    AppendEntriesRequestProto heartbeat =
        getLeaderState().newAppendEntriesRequestProto(getFollower(), List.of(), null, 0);
    RaftConfiguration voters = getServer().getRaftConf();
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(heartbeat.getServerRequest())
        .setLeaderTerm(heartbeat.getLeaderTerm())
        .setLastRaftConfigurationLogEntryProto(
            LogProtoUtils.toLogEntryProto(voters, null, voters.getLogEntryIndex()))
        .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(first.toProto()))
        .build();
  }

  private @Nullable TermIndex firstToSend() {
    TermIndex first = super.shouldNotifyToInstallSnapshot();
    if (first == null
        || first.getIndex() == RaftLog.LEAST_VALID_LOG_INDEX
        || getPrevious(first.getIndex()) != null) {
      return first;
    }
    long second = first.getIndex() + 1;
    TermIndex known = getRaftLog().getTermIndex(second);
    return known == null
        ? TermIndex.valueOf(getServer().getInfo().getCurrentTerm(), second)
        : known;
  }

  /** Discards the entries that were read before a failure. Ratis requires an empty buffer. */
  private void clearBuffer() {
    try {
      ((DataQueue<?>) BUFFER_FIELD.get(this)).clear();
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("expected access to " + BUFFER_FIELD, e);
    }
  }

  private static Field bufferField() {
    try {
      Field field = LogAppenderBase.class.getDeclaredField("buffer");
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("expected the LogAppenderBase of Ratis 3.3.1", e);
    }
  }

  @Override
  public void run() throws IOException {
    for (int failures = 0; ; failures++) {
      try {
        super.run();
        return;
      } catch (RuntimeException | RaftLogIOException e) {
        if (failures == FAILURES_MAX || !isRunning()) {
          throw e;
        }
        LOG.warn("{}: retrying after a failure: {}", this, SubmissionOutcomes.text(e), e);
        clearBuffer();
      }
    }
  }
}
