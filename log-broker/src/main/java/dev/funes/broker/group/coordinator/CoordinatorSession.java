package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The transient state of one member. Only the coordinator's thread uses it. */
final class CoordinatorSession {
  private static final long NOT_REVOKING = -1;

  private @Nullable MemberSink sink;
  private long lastSeenMillis;
  private int intervalMillis;
  private long revokingSinceMillis = NOT_REVOKING;

  /** True if the member's stream has not received its current assignment. */
  private boolean assignmentUnsent;

  /** The partitions that its last assignment omitted because their offsets were staged. */
  private Set<PartitionId> withheld = Set.of();

  /** True while the member's removal is in flight, so that it is not proposed twice. */
  private boolean leaving;

  /** All times in this class are readings of the coordinator's {@link ElapsedClock}. */
  CoordinatorSession(long nowMillis) {
    this.lastSeenMillis = nowMillis;
  }

  void connect(MemberSink other, long nowMillis) {
    sink = other;
    assignmentUnsent = true;
    lastSeenMillis = nowMillis;
  }

  /** Returns the member's stream, or null while it is disconnected. */
  @Nullable MemberSink sink() {
    return sink;
  }

  boolean isConnected() {
    return sink != null;
  }

  /** Records that the stream has closed, and restarts the session timeout. */
  void disconnect(long nowMillis) {
    sink = null;
    lastSeenMillis = nowMillis;
  }

  void keepAlive(long nowMillis) {
    lastSeenMillis = nowMillis;
  }

  boolean isExpired(long nowMillis, int timeoutMillis) {
    return nowMillis - lastSeenMillis >= timeoutMillis;
  }

  /** Starts the rebalance timeout when the member has partitions to release, or clears it. */
  void revoking(boolean revoking, long nowMillis) {
    if (!revoking) {
      revokingSinceMillis = NOT_REVOKING;
    } else if (revokingSinceMillis == NOT_REVOKING) {
      revokingSinceMillis = nowMillis;
    }
  }

  /** The heartbeat interval that a polling member has from its group; 0 if it has none. */
  int intervalMillis() {
    return intervalMillis;
  }

  void setIntervalMillis(int millis) {
    intervalMillis = millis;
  }

  /** A polling member learns of a revocation up to one interval after it has begun. */
  boolean isLateToRelease(long nowMillis, int timeoutMillis) {
    return revokingSinceMillis != NOT_REVOKING
        && nowMillis - revokingSinceMillis - intervalMillis >= timeoutMillis;
  }

  boolean isAssignmentUnsent() {
    return assignmentUnsent;
  }

  void markAssignmentUnsent() {
    assignmentUnsent = true;
  }

  void assignmentSent(Set<PartitionId> omitted) {
    assignmentUnsent = false;
    withheld = omitted;
  }

  Set<PartitionId> withheld() {
    return withheld;
  }

  boolean isLeaving() {
    return leaving;
  }

  void beginLeave() {
    leaving = true;
  }

  void cancelLeave() {
    leaving = false;
  }
}
