package dev.funes.raft.ratis;

import static dev.funes.raft.ratis.EntryCoalescer.NO_COMMIT;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.NodeHealth;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * Replicates entries to one follower of a data Raft group and batches small entries where that
 * delays no commit. A commit needs only one of two followers, so the other receives small entries
 * in batches, up to {@link EntryCoalescer#NANOS_MAX} later, or immediately if a commit takes longer
 * than it would with that follower. Both followers also apply small entries in batches.
 */
final class CoalescingAppender extends RetryingAppender {

  /** How long the calls of a stopped appender get to end normally. */
  private static final long CALLS_END_MILLIS = 250;

  private static final long NOT_SET = Long.MIN_VALUE;

  /** A timer that is only this late is not worth a wake-up to correct it. */
  private static final long TIMER_SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final EntryCoalescer entries;
  private final EntryCoalescer commits;
  private final CommitWait commitWait = new CommitWait(this::now);
  private final ResponseEstimate responses = new ResponseEstimate(this::now);
  private final AppendTimeouts timeouts = AppendTimeouts.of(this);
  private final Context calls;
  private final NodeHealth health;
  private final boolean isDataGroup;
  private long votersIndex = Long.MIN_VALUE; // the configuration that spare was computed for
  private Set<NodeId> impairedPeers = Set.of();
  private boolean spare;
  private volatile long sentCommitIndex;
  private volatile LongSupplier clock = System::nanoTime;

  /** When the appender thread wakes by itself; {@link #NOT_SET} while it computes that. */
  private volatile long wakeNanos = NOT_SET;

  /**
   * @param calls the gRPC context in which to start the calls to the follower
   */
  CoalescingAppender(
      RaftServer.Division server, LeaderState leader, FollowerInfo follower, Context calls) {
    super(server, leader, follower);
    this.calls = calls;
    StateMachineAdapter adapter = (StateMachineAdapter) server.getStateMachine();
    this.health = adapter.health();
    this.isDataGroup = !adapter.group().equals(RaftGroupId.METADATA);
    this.entries = new EntryCoalescer(adapter::proposedBytes, this::now);
    this.commits = new EntryCoalescer(adapter::proposedBytes, this::now);
    adapter.appenders().put(follower.getId(), this);
  }

  /** Replaces the clock of the delays, for tests. */
  void useClock(LongSupplier nanoTime) {
    clock = nanoTime;
  }

  private long now() {
    return clock.getAsLong();
  }

  @Override
  public void run() throws IOException {
    Context.CancellableContext own = calls.withCancellation();
    Context previous = own.attach();
    try {
      super.run();
    } finally {
      own.detach(previous);
      // Ratis leaves some calls open. Each would keep a removed replica in memory, and delay the
      // closing of its channel by 3 s.
      CompletableFuture.delayedExecutor(CALLS_END_MILLIS, TimeUnit.MILLISECONDS)
          .execute(own::close);
    }
  }

  /** Returns the delay until the unsent entries must be checked again, or 0 to send them now. */
  private long leftNanos() {
    if (!isDataGroup || !isSpare() || getLeaderState().isFollowerBootstrapping(getFollower())) {
      return 0;
    }
    long committed = getRaftLog().getLastCommittedIndex();
    long last = getRaftLog().getNextIndex() - 1;
    long waitedNanos = commitWait.nanos(committed, last);
    return entries.leftNanos(
        getFollower().getNextIndex() > committed,
        last > committed ? responses.upperNanos() - waitedNanos : NO_COMMIT);
  }

  /**
   * Returns true if a majority does not need this follower. The majority consists of the leader and
   * the nodes that follow it in id order, with slow nodes last. They are normally also the first
   * candidates if the leader fails ({@link dev.funes.raft.node.LeaderLoss}).
   */
  private synchronized boolean isSpare() {
    RaftConfiguration voters = getServer().getRaftConf();
    if (voters.getLogEntryIndex() != votersIndex || !impairedPeers.equals(health.impairedPeers())) {
      impairedPeers = health.impairedPeers();
      votersIndex = voters.getLogEntryIndex();
      List<RaftPeerId> order = new ArrayList<>();
      voters.getCurrentPeers().forEach(peer -> order.add(peer.getId()));
      order.sort(Comparator.comparing(peer -> RatisIds.node(peer.toString())));
      Collections.rotate(order, -order.indexOf(getServer().getId()));
      order.sort(
          Comparator.comparing(peer -> impairedPeers.contains(RatisIds.node(peer.toString()))));
      int place = order.indexOf(getFollowerId()) - 1;
      spare =
          voters.getPreviousPeers().isEmpty()
              && order.contains(getServer().getId())
              && Math.floorMod(place, order.size()) >= order.size() / 2;
    }
    return spare;
  }

  @Override
  public boolean hasAppendEntries() {
    return super.hasAppendEntries() && leftNanos() == 0;
  }

  @Override
  public long getWaitTimeMs() {
    wakeNanos = NOT_SET;
    long millis = super.getWaitTimeMs();
    long left = super.hasAppendEntries() ? leftNanos() : 0;
    if (left == 0 && isDataGroup && getFollower().getNextIndex() - 1 > sentCommitIndex) {
      left = EntryCoalescer.NANOS_MAX; // The entries already sent should be committed by then.
    }
    if (left > 0) {
      millis = Math.min(millis, TimeUnit.NANOSECONDS.toMillis(left) + 1);
    }
    wakeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    return millis;
  }

  /** Returns true if the unsent entries must be checked before the appender thread wakes. */
  private boolean needsEarlierTimer() {
    long wake = wakeNanos;
    return wake == NOT_SET || wake - System.nanoTime() > leftNanos() + TIMER_SLACK_NANOS;
  }

  /**
   * Returns true if the commit index should be sent now. Ratis alone sends it with the next entry
   * or heartbeat, so the follower would apply the last entries almost a second late.
   */
  private boolean isCommitDue() {
    return getRaftLog().getLastCommittedIndex() > sentCommitIndex
        && !hasPendingDataRequests() // else Ratis omits the previous entry, and nothing commits
        && (!isDataGroup || commits.leftNanos(false, NO_COMMIT) == 0);
  }

  /**
   * Wakes the appender thread only if it has work. Ratis calls this for every new entry, every
   * response from any follower, and every commit.
   */
  @Override
  public void notifyLogAppender() {
    responses.acknowledged(getFollower().getMatchIndex());
    if (shouldSendAppendEntries()
        || getLeaderState().isFollowerBootstrapping(getFollower())
        || (super.hasAppendEntries() && needsEarlierTimer())
        || (!isDataGroup && isCommitDue())) {
      super.notifyLogAppender();
    }
  }

  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    LateAppenders.endBootstrap(this);
    AppendEntriesRequestProto request = next(callId, heartbeat);
    if (request == null) {
      return null;
    }
    timeouts.sending(request.getEntriesCount() > 0, !hasPendingDataRequests());
    return LeaderCommit.attach(request, getRaftLog().getLastCommittedIndex());
  }

  private @Nullable AppendEntriesRequestProto next(long callId, boolean heartbeat)
      throws RaftLogIOException {
    if (heartbeat && hasPendingDataRequests() && getHeartbeatWaitTimeMs() > 0) {
      // With a full window, Ratis sends a heartbeat at each wake-up, and each response wakes it
      // again. A read barrier still gets its heartbeat, because it sets the wait to 0.
      return null;
    }
    if (!heartbeat
        && getHeartbeatWaitTimeMs() > 0
        && super.hasAppendEntries() // else leftNanos would start the next entry's delay early
        && leftNanos() > 0) {
      // Ratis also calls this to send a commit index, and would include the delayed entries.
      return null;
    }
    AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
    if (request == null && isCommitDue()) {
      request = super.newAppendEntriesRequest(callId, true);
    }
    if (request == null || (request.getEntriesCount() == 0 && !request.hasPreviousLog())) {
      return request;
    }
    if (request.getEntriesCount() > 0) {
      long last = request.getEntries(request.getEntriesCount() - 1).getIndex();
      responses.sent(last);
      entries.sent(last + 1 == getRaftLog().getNextIndex());
      if (isDataGroup && commits.leftNanos(false, NO_COMMIT) > 0) {
        return request.toBuilder().setLeaderCommit(sentCommitIndex).build();
      }
    }
    commits.sent(true);
    var _ = commits.leftNanos(false, NO_COMMIT); // Starts the delay now, not at the next entry.
    sentCommitIndex = request.getLeaderCommit();
    return request;
  }
}
