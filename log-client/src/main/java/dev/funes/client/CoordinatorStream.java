package dev.funes.client;

import dev.funes.proto.v1.Assignment;
import dev.funes.proto.v1.Heartbeat;
import dev.funes.proto.v1.JoinGroup;
import dev.funes.proto.v1.Joined;
import dev.funes.proto.v1.LeaveGroup;
import dev.funes.proto.v1.MemberCommit;
import dev.funes.proto.v1.MemberRequest;
import dev.funes.proto.v1.MemberResponse;
import dev.funes.proto.v1.ReleasePartitions;
import dev.funes.proto.v1.StoredOffset;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One membership of a consumer group: a stream to the coordinator, found and opened again whenever
 * it breaks, with heartbeats on the network's timer.
 *
 * <p>Thread-safe. What the coordinator says waits here until the consumer's thread takes it.
 */
final class CoordinatorStream implements MemberStream.Events {
  private static final long TICK_MILLIS = 500; // before the coordinator says how often

  // A member that goes unheard keeps its partitions from the others until its session ends.
  private static final long LEAVE_MILLIS_MAX = 5_000;

  private final NodeConnections connections;
  private final GroupOptions options;
  private final Runnable changed;
  private final ScheduledExecutorService timer;
  private final MemberCommits commits;
  private final CountDownLatch left = new CountDownLatch(1);

  // All below: guarded by this.
  private final CoordinatorRoute route;
  private final HeartbeatState heartbeats;
  private final WaitReporter waits;
  private JoinGroup join;
  private String memberId = "";
  private @Nullable MemberStream stream;
  private boolean joined; // on this stream
  // On this stream, and not granted again since: saying it twice could give away a later grant.
  private final Set<TopicPartition> released = new HashSet<>();
  private @Nullable Assignment untaken;
  private @Nullable CallFailure removed; // not taken yet
  private @Nullable CallFailure gone; // until it has joined again
  private @Nullable CallFailure failed; // for good
  private long heartbeatMillis = TICK_MILLIS;
  private boolean started;
  private boolean leaving;
  private boolean closed;

  /**
   * @param join the subscription, without a member id
   * @param changed is called, on any thread, when there is something to take
   */
  CoordinatorStream(
      NodeConnections connections,
      ClientConfig config,
      GroupOptions options,
      JoinGroup join,
      Runnable changed) {
    this.connections = connections;
    this.options = options;
    this.join = join;
    this.changed = changed;
    this.timer = connections.timer();
    this.route = new CoordinatorRoute(connections, config.deliveryTimeout());
    this.waits = new WaitReporter(connections.waitListener());
    this.heartbeats = new HeartbeatState(options, config.requestTimeout().toMillis());
    this.commits = new MemberCommits(timer, config.requestTimeout().toMillis(), this::sendCommit);
  }

  /** Joins, or joins again as a new member after the session had ended. */
  synchronized void start() {
    if (!started) {
      started = true;
      tickIn(TICK_MILLIS);
    }
    open();
  }

  /** Tells the coordinator what is wanted from now on. */
  synchronized void resubscribe(JoinGroup other) {
    join = other;
    if (stream != null && joined) {
      stream.send(joinRequest());
    } else if (stream != null) {
      // The first join is under way with the old subscription.
      stream.cancel();
      stream = null;
      open();
    }
  }

  private MemberRequest joinRequest() {
    JoinGroup.Builder request = join.toBuilder().setMemberId(memberId);
    NodeAddress forwardTo = route.forwardTo();
    if (forwardTo != null) {
      request.setForwardToNodeId(forwardTo.nodeId());
    }
    return MemberRequest.newBuilder().setJoin(request).build();
  }

  private synchronized void open() {
    if (closed || failed != null || removed != null || stream != null) {
      return;
    }
    if (heartbeats.isStuck()) {
      return; // Nobody would read; the next poll opens it.
    }
    ServerAddress address = route.next();
    heartbeats.opened();
    joined = false;
    MemberStream opened;
    try {
      opened = new MemberStream(address, connections.channel(address), this);
    } catch (FunesException e) {
      return; // The client is closed.
    }
    stream = opened;
    opened.start(joinRequest());
  }

  // What the consumer's thread asks for and says.

  /** The newest assignment that was not taken yet. */
  synchronized @Nullable Assignment takeAssignment() {
    Assignment taken = untaken;
    untaken = null;
    return taken;
  }

  /** False when others may have what this member holds, as far as it knows. */
  synchronized boolean isCertain() {
    return stream != null && joined && gone == null && removed == null && !heartbeats.isUnsure();
  }

  /** Why it is no member any more; then {@link #start()} joins again. */
  synchronized @Nullable CallFailure takeRemoved() {
    CallFailure taken = removed;
    removed = null;
    return taken;
  }

  /**
   * @throws FunesException when it cannot be a member, or no coordinator was found for the delivery
   *     timeout
   */
  synchronized void check() {
    if (failed != null) {
      throw failed.exception();
    }
    route.check(join.getGroup());
  }

  /** Waits until the coordinator has accepted the member; throws FunesException otherwise. */
  synchronized void awaitJoined(Duration timeout) throws InterruptedException {
    long started = System.nanoTime();
    while (memberId.isEmpty() && removed == null && failed == null) {
      long leftNanos = timeout.toNanos() - (System.nanoTime() - started);
      if (leftNanos <= 0) {
        throw route.notFound(join.getGroup(), timeout);
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
    }
    check();
  }

  synchronized String memberId() {
    return memberId;
  }

  /** The consumer's thread is in a poll: it is alive. */
  synchronized void pollStarts() {
    if (heartbeats.pollStarts(joined)) {
      route.restartTimeout();
      open();
      heartbeat();
    }
  }

  synchronized void pollEnds() {
    heartbeats.pollEnds();
  }

  /**
   * True when the process stood still for so long that others may have what it holds; waits a
   * little for the coordinator to say whether they do.
   */
  synchronized boolean isUnsure(long waitMillisMax) throws InterruptedException {
    if (heartbeats.doubt(joined)) {
      heartbeat();
    }
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillisMax);
    while (heartbeats.isUnsure() && removed == null && failed == null) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
      if (left <= 0) {
        return true;
      }
      wait(left);
    }
    return false;
  }

  /** These are not read any more. */
  synchronized void release(Collection<TopicPartition> partitions) {
    if (stream == null || !joined) {
      return; // The next stream will bring them up again.
    }
    ReleasePartitions.Builder release = ReleasePartitions.newBuilder();
    for (TopicPartition partition : partitions) {
      if (released.add(partition)) {
        release
            .addPartitionsBuilder()
            .setTopic(partition.topic())
            .setPartition(partition.partition());
      }
    }
    if (release.getPartitionsCount() > 0) {
      stream.send(MemberRequest.newBuilder().setRelease(release).build());
    }
  }

  /** Fails with a {@link FunesException}; at once when it is no member any more. */
  CompletableFuture<Void> commit(long generation, List<StoredOffset> offsets) {
    CallFailure sentAway;
    synchronized (this) {
      sentAway = gone;
    }
    if (sentAway != null) {
      return CompletableFuture.failedFuture(new CommitFencedException(sentAway));
    }
    CompletableFuture<Void> done = commits.add(generation, offsets);
    CallFailure permanent;
    synchronized (this) {
      permanent = failed; // Read after the commit was added, so that no failure is missed.
    }
    if (permanent != null) {
      commits.failAll(permanent);
    }
    return done;
  }

  private synchronized void sendCommit(MemberCommit commit) {
    if (stream != null && joined) {
      stream.send(MemberRequest.newBuilder().setCommit(commit).build());
    }
  }

  /**
   * Leaves the group, unless the member is static, and waits for the answer, but not for long. A
   * coordinator that goes meanwhile may have stored nothing: then the next one is told, too.
   */
  void close() {
    synchronized (this) {
      if (stream == null || !joined || options.isStatic()) {
        closed = true;
        left.countDown();
      } else {
        leaving = true;
        sayLeave(stream);
      }
    }
    try {
      var unused = left.await(LEAVE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    abandon();
  }

  private static void sayLeave(MemberStream to) {
    to.send(MemberRequest.newBuilder().setLeave(LeaveGroup.getDefaultInstance()).build());
  }

  /** Ends without a word. */
  void abandon() {
    synchronized (this) {
      closed = true;
      if (stream != null) {
        stream.cancel();
        stream = null;
      }
    }
    commits.failAll(closedFailure());
  }

  private static CallFailure closedFailure() {
    return new CallFailure(
        ErrorCode.CLOSED, "the consumer is closed", "", 0, false, true, 0, null, null);
  }

  // What the timer and the network say.

  private void tickIn(long millis) {
    var unused = timer.schedule(this::tick, millis, TimeUnit.MILLISECONDS);
  }

  private synchronized void tick() {
    if (closed || leaving) {
      return;
    }
    boolean isJoining = !joined && failed == null && removed == null && !heartbeats.isStuck();
    waits.update(isJoining ? "the coordinator of group " + join.getGroup() : null);
    MemberStream current = stream;
    if (current != null && !heartbeats.isStuck()) {
      var unused = heartbeats.doubt(joined);
      if (heartbeats.isSilent(joined, heartbeatMillis)) {
        current.cancel();
        streamFailed(current, CallFailure.lost(current.address + " stopped responding"));
      } else {
        heartbeat();
      }
    }
    tickIn(heartbeatMillis);
  }

  private void heartbeat() {
    if (stream != null && joined) {
      heartbeats.sent();
      stream.send(MemberRequest.newBuilder().setHeartbeat(Heartbeat.getDefaultInstance()).build());
    }
  }

  @Override
  public void responded(MemberStream from, MemberResponse response) {
    synchronized (this) {
      if (from != stream) {
        return;
      }
      heartbeats.heard();
      switch (response.getResponseCase()) {
        case JOINED -> joined(from, response.getJoined());
        case ASSIGNMENT -> assigned(response.getAssignment());
        case REMOVED -> removed(CallFailure.of(response.getRemoved().getError()));
        case HEARTBEAT -> heartbeats.acknowledged();
        // Commits are looked at without the lock; a newer node's words are not understood.
        case COMMITTED, RESPONSE_NOT_SET -> {}
      }
      notifyAll(); // Whoever is unsure may be sure now.
    }
    switch (response.getResponseCase()) {
      case ASSIGNMENT, REMOVED -> changed.run();
      case COMMITTED -> commits.responded(response.getCommitted());
      case JOINED, HEARTBEAT, RESPONSE_NOT_SET -> {}
    }
  }

  private void joined(MemberStream from, Joined response) {
    route.found(from.address);
    memberId = response.getMemberId();
    heartbeatMillis = Math.max(1, response.getHeartbeatMillis());
    joined = true;
    heartbeats.joined();
    gone = null;
    released.clear();
    // With the lock: a newer commit must not overtake the ones before it.
    commits.resend();
    if (leaving) {
      sayLeave(from);
    }
  }

  private void assigned(Assignment assignment) {
    untaken = assignment;
    Set<TopicPartition> revoked = new HashSet<>();
    assignment
        .getRevokedList()
        .forEach(each -> revoked.add(new TopicPartition(each.getTopic(), each.getPartition())));
    released.retainAll(revoked);
  }

  /** The coordinator has sent the member away. */
  private void removed(CallFailure failure) {
    MemberStream current = stream;
    stream = null;
    joined = false;
    memberId = "";
    untaken = null;
    removed = failure;
    gone = failure;
    if (leaving) {
      left.countDown();
    }
    if (failure.code() != ErrorCode.UNKNOWN_MEMBER) {
      failed = failure;
    }
    if (current != null) {
      current.cancel();
    }
    timer.execute(() -> commits.failAll(failure)); // Not with the lock.
  }

  @Override
  public void ended(MemberStream from, @Nullable CallFailure failure) {
    synchronized (this) {
      if (from != stream) {
        return;
      }
      if (leaving && failure == null) {
        stream = null;
        left.countDown();
        return;
      }
      streamFailed(
          from, failure != null ? failure : CallFailure.lost(from.address + " closed the stream"));
      if (leaving && failed != null) {
        left.countDown();
      }
      notifyAll();
    }
    changed.run();
  }

  private void streamFailed(MemberStream from, CallFailure failure) {
    stream = null;
    joined = false;
    untaken = null; // The next stream brings a newer one.
    if (failure.code() == ErrorCode.UNKNOWN_MEMBER
        || failure.code() == ErrorCode.MEMBER_KICKED
        || failure.code() == ErrorCode.MEMBER_REPLACED) {
      removed(failure);
      return;
    }
    if (!failure.isTransient()) {
      failed = failure;
      timer.execute(() -> commits.failAll(failure)); // No stream will carry them.
      return;
    }
    long pauseMillis = route.failed(from.address, failure);
    var unused = timer.schedule(this::open, pauseMillis, TimeUnit.MILLISECONDS);
  }
}
