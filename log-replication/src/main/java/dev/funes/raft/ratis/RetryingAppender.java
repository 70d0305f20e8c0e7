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
 * Replicates entries to one follower and keeps retrying in the cases where Ratis would give up:
 *
 * <ul>
 *   <li>After a failure of its own. Ratis makes another sender in the place of one that failed, but
 *       not for a node that is only about to become a voter: that would never catch up, and no
 *       other change of the voters would be possible. Seen: {@code updateIncreasingly for
 *       nextIndex}, when the follower has taken a checkpoint while older entries were being read
 *       for it. What is sent next begins after the checkpoint. Also: entries that are not in memory
 *       any more ({@link AppliedEntries}), read from the file while its end was being written.
 *   <li>With a follower that has lost the end of its Raft log, which it had acknowledged. Ratis
 *       takes its word for it only in answer to entries; but after some errors it pauses for longer
 *       than a heartbeat may wait, and sends heartbeats alone.
 *   <li>With a follower whose Raft log and checkpoint end just before the first entry that is here.
 *       The leader cannot send that one, as it does not know the term of the entry before it; but
 *       when it says where its Raft log begins, Ratis answers for the follower that it lacks
 *       nothing, for ever.
 * </ul>
 */
public class RetryingAppender extends GrpcLogAppender {

  private static final Logger LOG = LoggerFactory.getLogger(RetryingAppender.class);

  /**
   * Each failure leaves one of the requests that may be outstanding ({@link
   * RatisSettings#OUTSTANDING_APPENDS_MAX}) behind; then it is better to let Ratis make another.
   */
  private static final int FAILURES_MAX = RatisSettings.OUTSTANDING_APPENDS_MAX / 2;

  /** The entries that are read for the next request; Ratis keeps them to itself. */
  private static final Field READ = read();

  private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * How often a follower is told to copy a checkpoint while it does. Ratis would do it more than a
   * hundred times a second, and the follower writes and forces a file each time.
   */
  private static final long TELL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private @Nullable Rejection first;
  private long firstNanos;
  private long toldNanos = System.nanoTime() - TELL_NANOS;
  private volatile boolean needsCheckpoint;
  private final long term;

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
        needsCheckpoint);
  }

  /**
   * A follower that has lost nothing may seem to, for moments: a heartbeat has its own connection,
   * so that it overtakes entries, and an answer can come late. So it has to say the same for a
   * while.
   *
   * @param requestFirstIndex of the entries that the follower could not add to its log; {@link
   *     RaftLog#INVALID_LOG_INDEX} for a heartbeat, and for entries that are not waited for any
   *     more
   * @param replyNextIndex where its log ends, at the latest
   */
  @Override
  protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
    Rejection rejection = new Rejection(replyNextIndex, getFollower().getMatchIndex());
    if (requestFirstIndex == RaftLog.INVALID_LOG_INDEX && lasts(rejection)) {
      LOG.warn(
          "{}: the follower has lost acknowledged entries {} to {}; resending them",
          this,
          replyNextIndex,
          rejection.acknowledged());
      return replyNextIndex;
    }
    return super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
  }

  private record Rejection(long nextIndex, long acknowledged) {}

  /** Whether the follower has said nothing else for {@link #REFUSED_NANOS}, and lacks something. */
  private synchronized boolean lasts(Rejection rejection) {
    long now = System.nanoTime();
    if (!rejection.equals(first)) {
      first = rejection;
      firstNanos = now;
    }
    return rejection.nextIndex() <= rejection.acknowledged() && now - firstNanos >= REFUSED_NANOS;
  }

  /**
   * Where the entries begin that this node can send; null when the follower needs no checkpoint.
   * Holds up the thread that sends to this follower, which has nothing else to send it then.
   */
  @Override
  public @Nullable TermIndex shouldNotifyToInstallSnapshot() {
    TermIndex first = firstToSend();
    needsCheckpoint = first != null;
    if (first != null) {
      LockSupport.parkNanos(toldNanos + TELL_NANOS - System.nanoTime());
      toldNanos = System.nanoTime();
    }
    return first;
  }

  /**
   * As Ratis has it, but without the lock of its server: a leader that steps down holds that until
   * this thread has ended, or for five seconds, in which the raft group has no leader. And the term
   * is that of the leadership, whatever the server's is by now.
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

  /** What was read before the failure is read again: Ratis goes on with an empty buffer only. */
  private void forgetRead() {
    try {
      ((DataQueue<?>) READ.get(this)).clear();
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("expected access to " + READ, e);
    }
  }

  private static Field read() {
    try {
      Field field = LogAppenderBase.class.getDeclaredField("buffer");
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("expected the LogAppenderBase of Ratis 3.3.0", e);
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
        forgetRead();
      }
    }
  }
}
