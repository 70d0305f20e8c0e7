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
 * A group member's session with its coordinator. It rediscovers the coordinator and reopens the
 * stream after a failure, and sends heartbeats from the network timer.
 *
 * <p>Thread-safe. It holds the coordinator's updates until the consumer's thread takes them.
 */
final class CoordinatorStream implements MemberStream.Events {
  private static final long TICK_MILLIS = 500; // until the coordinator sets the interval

  // How long to wait for a leave. If it is lost, the partitions stay assigned until the session
  // expires.
  private static final long LEAVE_MILLIS_MAX = 5_000;

  private final NodeConnections connections;
  private final GroupOptions options;
  private final Runnable changed;
  private final ScheduledExecutorService timer;
  private final MemberCommits commits;
  private final CountDownLatch left = new CountDownLatch(1);

  // The fields below are guarded by this.
  private final CoordinatorRoute route;
  private final HeartbeatState heartbeats;
  private final WaitReporter waits;
  private JoinGroup join;
  private String memberId = "";
  private @Nullable MemberStream stream;
  private boolean joined; // on this stream
  // Released on this stream and not assigned since. A second release could drop a later assignment.
  private final Set<TopicPartition> released = new HashSet<>();
  private @Nullable Assignment pendingAssignment;
  private @Nullable CallFailure removed; // until the consumer's thread takes it
  private @Nullable CallFailure fencedBy; // until the member has rejoined
  private @Nullable CallFailure failed; // permanent
  private long heartbeatMillis = TICK_MILLIS;
  private boolean started;
  private boolean leaving;
  private boolean closed;

  /**
   * @param join the subscription, without a member id
   * @param changed called on any thread when an update is available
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

  /** Joins the group, or rejoins as a new member after the session has ended. */
  synchronized void start() {
    if (!started) {
      started = true;
      tickIn(TICK_MILLIS);
    }
    open();
  }

  /** Replaces the subscription. */
  synchronized void resubscribe(JoinGroup other) {
    join = other;
    if (stream != null && joined) {
      stream.send(joinRequest());
    } else if (stream != null) {
      // A join with the old subscription is in flight.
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
      return; // The application is not polling. The next poll opens the stream.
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

  // Calls from the consumer's thread.

  /** Removes and returns the latest pending assignment, or null. */
  synchronized @Nullable Assignment takeAssignment() {
    Assignment taken = pendingAssignment;
    pendingAssignment = null;
    return taken;
  }

  /** Returns false if the member's partitions may have been reassigned. */
  synchronized boolean isConfirmed() {
    return stream != null
        && joined
        && fencedBy == null
        && removed == null
        && !heartbeats.isUnconfirmed();
  }

  /** Takes the reason why the member was removed, or null. Call {@link #start()} to rejoin. */
  synchronized @Nullable CallFailure takeRemoved() {
    CallFailure taken = removed;
    removed = null;
    return taken;
  }

  /**
   * @throws FunesException if the membership failed permanently, or no coordinator was found within
   *     the delivery timeout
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

  /** Records the start of a poll, which shows that the application is live. */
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
   * Returns true if the process stalled for so long that its partitions may have been reassigned.
   * It first waits for the coordinator to confirm the membership.
   */
  synchronized boolean isUnconfirmed(long waitMillisMax) throws InterruptedException {
    if (heartbeats.detectStall(joined)) {
      heartbeat();
    }
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillisMax);
    while (heartbeats.isUnconfirmed() && removed == null && failed == null) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
      if (left <= 0) {
        return true;
      }
      wait(left);
    }
    return false;
  }

  /** Notifies the coordinator that the member has stopped reading these partitions. */
  synchronized void release(Collection<TopicPartition> partitions) {
    if (stream == null || !joined) {
      return; // The next stream repeats the revocation.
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

  /**
   * Commits offsets. The future fails with a {@link FunesException}, immediately if the member was
   * removed.
   */
  CompletableFuture<Void> commit(long generation, List<StoredOffset> offsets) {
    CallFailure fenced;
    synchronized (this) {
      fenced = fencedBy;
    }
    if (fenced != null) {
      return CompletableFuture.failedFuture(new CommitFencedException(fenced));
    }
    CompletableFuture<Void> done = commits.add(generation, offsets);
    CallFailure permanent;
    synchronized (this) {
      // Read after the commit was added, so that no failure is missed. After a close, the timer
      // stops and would never end the commit.
      permanent = failed == null && closed ? closedFailure() : failed;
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
   * Leaves the group, unless the member is static, and waits briefly for the response. If the
   * coordinator fails meanwhile, the leave may not be stored, so it is resent to the next one.
   */
  void close() {
    synchronized (this) {
      if (stream == null || !joined || options.isStatic()) {
        closed = true;
        left.countDown();
      } else {
        leaving = true;
        sendLeave(stream);
      }
    }
    try {
      var unused = left.await(LEAVE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    abandon();
  }

  private static void sendLeave(MemberStream to) {
    to.send(MemberRequest.newBuilder().setLeave(LeaveGroup.getDefaultInstance()).build());
  }

  /** Closes the stream without leaving the group. */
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

  // Calls from the timer and the network thread.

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
      var unused = heartbeats.detectStall(joined);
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
      heartbeats.responseReceived();
      switch (response.getResponseCase()) {
        case JOINED -> joined(from, response.getJoined());
        case ASSIGNMENT -> assigned(response.getAssignment());
        case REMOVED -> removed(CallFailure.of(response.getRemoved().getError()));
        case HEARTBEAT -> heartbeats.acknowledged();
        // Commits are handled outside the lock. Unknown responses of newer nodes are ignored.
        case COMMITTED, RESPONSE_NOT_SET -> {}
      }
      notifyAll(); // Wakes a thread that waits for the membership to be confirmed.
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
    fencedBy = null;
    released.clear();
    // Resend under the lock, so that a newer commit cannot overtake these.
    commits.resend();
    if (leaving) {
      sendLeave(from);
    }
  }

  private void assigned(Assignment assignment) {
    pendingAssignment = assignment;
    Set<TopicPartition> revoked = new HashSet<>();
    assignment
        .getRevokedList()
        .forEach(each -> revoked.add(new TopicPartition(each.getTopic(), each.getPartition())));
    released.retainAll(revoked);
  }

  /** Handles the member's removal from the group. */
  private void removed(CallFailure failure) {
    MemberStream current = stream;
    stream = null;
    joined = false;
    memberId = "";
    pendingAssignment = null;
    removed = failure;
    fencedBy = failure;
    if (leaving) {
      left.countDown();
    }
    if (failure.code() != ErrorCode.UNKNOWN_MEMBER) {
      failed = failure;
    }
    if (current != null) {
      current.cancel();
    }
    timer.execute(() -> commits.failAll(failure)); // Outside the lock.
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
    pendingAssignment = null; // The next stream delivers a newer assignment.
    if (failure.code() == ErrorCode.UNKNOWN_MEMBER
        || failure.code() == ErrorCode.MEMBER_KICKED
        || failure.code() == ErrorCode.MEMBER_REPLACED) {
      removed(failure);
      return;
    }
    if (!failure.isTransient()) {
      failed = failure;
      timer.execute(() -> commits.failAll(failure)); // They can never be sent.
      return;
    }
    long pauseMillis = route.failed(from.address, failure);
    var unused = timer.schedule(this::open, pauseMillis, TimeUnit.MILLISECONDS);
  }
}
