package dev.funes.raft.ratis;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.GroupStateMachine;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.StageTimes;
import dev.funes.raft.TermIndexed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.KnownCommits;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the entries that Ratis commits to a {@link GroupStateMachine}. Apply runs on the group's
 * updater thread. Any exception from it stops the node, because Ratis would close only that group
 * and leave the process running.
 *
 * <p>The restart index and the purge bound are separate. Ratis reads the restart index from {@link
 * #getLatestSnapshot}. It would take the purge bound from {@link #takeSnapshot}, but requires that
 * result to be at least the index that it started from. Our bound trails the checkpoint, so that a
 * node that was down can catch up from the log. So takeSnapshot reports that no snapshot was taken,
 * and {@link #findPurgeable} is called separately.
 */
public final class StateMachineAdapter extends BaseStateMachine {

  private static final Logger LOG = LoggerFactory.getLogger(StateMachineAdapter.class);

  private final RaftGroupId group;
  private final GroupStateMachine state;
  private final FatalHandler fatal;
  private final Runnable onLeft;
  private final StageTimes times;
  private final Candidacy candidacy;
  private final NodeHealth health;
  private final AppliedMark applied;
  private final AppliedEntries entries = new AppliedEntries();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Object leadershipLock = new Object();
  private boolean leading;
  private final SnapshotInstall snapshotInstall;
  // Caches the result of {@link #getLatestSnapshot}, which Ratis calls for every request.
  private volatile @Nullable Checkpoint checkpoint;
  private final AtomicLong proposedBytes = new AtomicLong();
  private final Lock appendLock = new ReentrantLock(true);
  private final LeaderRequests leaderRequests = new LeaderRequests();
  private final AppendGate appendGate = new AppendGate();
  private final CatchUpWindow catchUpWindow = new CatchUpWindow(System::nanoTime);
  private final Map<RaftPeerId, RetryingAppender> appenders = new ConcurrentHashMap<>();
  private final DataBesideLog data;
  private final PurgeableFiles purgeable = new PurgeableFiles(this::where, this::raftLog);

  /**
   * @param applied records each applied index, and is closed with this adapter
   * @param fileBytesMax the size of a Raft log file
   * @param onLeft called when the group stops because this node is no longer a voter
   */
  public StateMachineAdapter(
      RaftGroupId group,
      GroupStateMachine state,
      AppliedMark applied,
      int fileBytesMax,
      StageTimes times,
      Candidacy candidacy,
      NodeHealth health,
      FatalHandler fatal,
      Runnable onLeft) {
    this.group = group;
    this.state = state;
    this.applied = applied;
    this.fatal = fatal;
    this.onLeft = onLeft;
    this.times = times;
    this.candidacy = candidacy;
    this.health = health;
    this.snapshotInstall = new SnapshotInstall(group);
    this.data =
        new DataBesideLog(
            state.data(), fileBytesMax, this::committedIndex, System::nanoTime, times, this::stop);
    // Ratis replays the log from the checkpoint, and the applied index must never decrease.
    setLastAppliedTermIndex(termIndex(state.latestCheckpoint()));
  }

  public RaftGroupId group() {
    return group;
  }

  /**
   * Returns the lock that is held while this replica appends received entries or starts an
   * election.
   */
  public Lock appendLock() {
    return appendLock;
  }

  public LeaderRequests leaderRequests() {
    return leaderRequests;
  }

  public AppendGate appendGate() {
    return appendGate;
  }

  public Candidacy candidacy() {
    return candidacy;
  }

  NodeHealth health() {
    return health;
  }

  /** The election timer starts no election while this is STARTING. */
  @Override
  public LifeCycle.State getLifeCycleState() {
    LifeCycle.State current = super.getLifeCycleState();
    return current == LifeCycle.State.RUNNING && !candidacy.mayStand()
        ? LifeCycle.State.STARTING
        : current;
  }

  CatchUpWindow catchUpWindow() {
    return catchUpWindow;
  }

  /** The newest appender of each follower; Ratis does not expose them. */
  public Map<RaftPeerId, RetryingAppender> appenders() {
    return appenders;
  }

  @Override
  public void initialize(
      RaftServer server, org.apache.ratis.protocol.RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    super.initialize(server, groupId, storage);
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  @Override
  public DataBesideLog data() {
    return data;
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    if (request.getMessage() instanceof Proposal proposal && !proposal.data().isEmpty()) {
      return TransactionContext.newBuilder()
          .setStateMachine(this)
          .setClientRequest(request)
          .setLogData(proposal.getContent())
          .setStateMachineData(proposal.data())
          .build();
    }
    return super.startTransaction(request);
  }

  /** Strips the data, because the context lives until apply. See {@link ReceivedEntries}. */
  @Override
  public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
    return super.startTransaction(LogProtoUtils.removeStateMachineData(entry), role);
  }

  /** Called under the lock of the Raft group, just before the entry goes into the log. */
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    if (transaction.getClientRequest().getMessage() instanceof Proposal proposal) {
      proposal.enterLog();
      proposedBytes.addAndGet(proposal.sizeBytes());
    }
    return transaction;
  }

  /** Returns the cumulative size of the commands that this node has appended as leader. */
  long proposedBytes() {
    return proposedBytes.get();
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    long startNanos = System.nanoTime();
    ByteBuffer reply;
    try {
      reply =
          state.apply(
              entry.getTerm(),
              entry.getIndex(),
              entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
      applied.advance(entry.getIndex());
    } catch (Throwable e) {
      throw stop("cannot apply index " + entry.getIndex(), e);
    }
    times.ended(StageTimes.Stage.APPLY, startNanos);
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    if (entries.add(entry.getSerializedSize())) {
      release(entry.getIndex());
    }
    if (data.isFileFull()) {
      closeFile();
    }
    return CompletableFuture.completedFuture(
        Message.valueOf(UnsafeByteOperations.unsafeWrap(reply)));
  }

  /**
   * Starts to replay the entries that were applied before a restart. Ratis would wait for a leader
   * to report them as committed, so a new leader would replay them while its clients wait.
   */
  public void replay() {
    try {
      KnownCommits.restore(raftGroup(), applied.index());
    } catch (IOException e) {
      LOG.debug("{} is closing", where(), e);
    }
  }

  /** Lets {@link #replay} reach the current index after a power loss, too. May block. */
  public void fsyncAppliedIndex() {
    try {
      applied.fsync();
    } catch (IOException e) {
      if (!closed.get()) {
        throw stop("cannot fsync its applied index", e);
      }
    }
  }

  /** Includes the applied mark, which Ratis does not know until {@link #replay}. */
  private long committedIndex() {
    try {
      return Math.max(raftLog().getLastCommittedIndex(), applied.index());
    } catch (IOException e) {
      LOG.debug("{} is closing", where(), e);
      return RaftLog.INVALID_LOG_INDEX;
    }
  }

  private void closeFile() {
    try {
      CachedEntries.closeFile(raftLog());
    } catch (IOException e) {
      LOG.debug("{} is closing", where(), e);
    }
  }

  private void release(long index) {
    try {
      entries.release(raftGroup(), index);
    } catch (IOException e) {
      LOG.debug("{} is closing", where(), e);
    }
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    try {
      state.advance(term, index);
      applied.advance(index);
    } catch (Throwable e) {
      throw stop("cannot skip index " + index, e);
    }
    updateLastAppliedTermIndex(term, index);
  }

  /** Queries are only read barriers, which have already passed when Ratis calls this. */
  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    TermIndexed newest = state.latestCheckpoint();
    if (newest.isNone()) {
      return null;
    }
    Checkpoint known = checkpoint;
    if (known == null || known.termIndex().getIndex() != newest.index()) {
      known = new Checkpoint(termIndex(newest));
      checkpoint = known;
    }
    return known;
  }

  @Override
  public long takeSnapshot() {
    try {
      state.takeCheckpoint();
    } catch (Throwable e) {
      throw stop("cannot take a checkpoint", e);
    }
    return RaftLog.INVALID_LOG_INDEX;
  }

  /** Updates the purge bound from the state machine. Thread-safe. */
  public void findPurgeable() {
    TermIndexed bound = state.purgeBound();
    TermIndexed newest = state.latestCheckpoint();
    if (bound.index() > newest.index()) {
      throw stop(
          "cannot purge the Raft log",
          new IllegalStateException(
              "expected a bound up to " + newest + ", the newest checkpoint, was " + bound));
    }
    purgeable.setBound(bound.index());
  }

  public PurgeableFiles purgeable() {
    return purgeable;
  }

  @Override
  public void notifyLeaderReady() {
    setLeading(true);
    // A concurrent loss of leadership may have been reported before this call.
    try {
      if (!raftGroup().getInfo().isLeader()) {
        setLeading(false);
      }
    } catch (IOException e) {
      setLeading(false);
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    setLeading(false);
  }

  private void setLeading(boolean now) {
    synchronized (leadershipLock) {
      if (leading != now) {
        leading = now;
        state.leadershipChanged(now);
      }
    }
  }

  /** After a failed write the log rejects all entries, and a follower would not report that. */
  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    String at = entry == null ? "" : " at index " + entry.getIndex();
    fatal.fatal(where() + " cannot write its Raft log" + at + ": " + text(cause), cause);
  }

  /** Called when a vote response says that this node is not a voter, and when the server closes. */
  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
    if (!allServer) {
      LOG.info("{}: this node is no longer a voter", where());
      onLeft.run();
    }
  }

  /** Fetches the leader's checkpoint. A null result means that there is nothing to install. */
  @Override
  @SuppressWarnings("NullAway") // Ratis accepts null here, but has no annotations.
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex first) {
    if (canCatchUpFrom(first)) {
      return CompletableFuture.completedFuture(null);
    }
    NodeId leader =
        RatisIds.node(role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8());
    return state
        .fetchCheckpoint(leader, first.getIndex())
        .thenApply(fetched -> {
          if (fetched == null) {
            // After a failure Ratis retries, and accepts entries in the meantime.
            throw new CompletionException(
                new IOException("node " + leader + " has no usable checkpoint"));
          }
          snapshotInstall.ensureInstalled(
              getServer().join(), getGroupId(), first, termIndex(fetched));
          return termIndex(fetched);
        });
  }

  /** A follower responds with "unavailable" only if {@link #canCatchUpFrom} holds there. */
  @Override
  public void notifySnapshotInstalled(InstallSnapshotResult result, long index, RaftPeer follower) {
    RetryingAppender appender = appenders.get(follower.getId());
    if (appender != null && result == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE) {
      appender.checkpointDeclined();
    }
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    NodeId node = RatisIds.node(leader);
    if (node != null) {
      state.leaderChanged(node);
    }
  }

  /**
   * Returns true if this replica can catch up from a leader's log that starts at {@code first}. A
   * new voter gets one notification even then. The replica must have that first entry itself,
   * because a leader that lacks an entry's predecessor repeats the notification instead of sending
   * the entry.
   */
  private boolean canCatchUpFrom(TermIndex first) {
    if (first.getIndex() <= Math.max(0, getLastAppliedTermIndex().getIndex())) {
      return true;
    }
    try {
      return first.equals(raftLog().getTermIndex(first.getIndex()));
    } catch (IOException | RuntimeException e) {
      LOG.debug("{} is closing", where(), e);
      return false;
    }
  }

  private RaftLog raftLog() throws IOException {
    return raftGroup().getRaftLog();
  }

  private RaftServer.Division raftGroup() throws IOException {
    return getServer().join().getDivision(getGroupId());
  }

  // Ratis checks for PAUSED before it reinitializes; the base class does nothing here.
  @Override
  public void pause() {
    try {
      snapshotInstall.discardLog(raftLog());
    } catch (IOException e) {
      LOG.debug("{} is closing", where(), e);
    } catch (ExecutionException | TimeoutException e) {
      throw stop("cannot remove the Raft log that a checkpoint replaces", e);
    }
    data.pause();
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void reinitialize() {
    getLifeCycle().transition(LifeCycle.State.STARTING);
    try {
      state.reopen();
      data.resume();
      snapshotInstall.finish();
    } catch (Throwable e) {
      throw stop("cannot install the copied checkpoint", e);
    }
    setLastAppliedTermIndex(termIndex(state.latestCheckpoint()));
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      setLeading(false);
      snapshotInstall.finish();
      data.resume();
      try (applied) {
        state.close();
      }
    }
  }

  private IllegalStateException stop(String what, Throwable cause) {
    String message = where() + " " + what + ": " + text(cause);
    fatal.fatal(message, cause);
    return new IllegalStateException(message, cause);
  }

  private String where() {
    return "raft group " + group;
  }

  // Includes the exception's message, which for a file system exception names the file.
  private static String text(Throwable cause) {
    return SubmissionOutcomes.text(cause);
  }

  private static TermIndex termIndex(TermIndexed position) {
    return TermIndex.valueOf(position.term(), position.index());
  }

  private record Checkpoint(TermIndex termIndex) implements SnapshotInfo {

    @Override
    public TermIndex getTermIndex() {
      return termIndex;
    }

    /** Ratis never copies files for us. */
    @Override
    public List<FileInfo> getFiles() {
      return List.of();
    }
  }
}
