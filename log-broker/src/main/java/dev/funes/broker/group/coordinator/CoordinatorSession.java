package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the coordinator knows of a member that need not survive. Coordinator's thread only. */
final class CoordinatorSession {
  private static final long NOT_REVOKING = -1;

  private @Nullable MemberSink sink;
  private long lastSeenMillis;
  private long revokingSinceMillis = NOT_REVOKING;

  /** It has not been told what it holds since it connected. */
  private boolean assignmentUnsent;

  /** The partitions that its last assignment omitted because their offsets were staged. */
  private Set<PartitionId> withheld = Set.of();

  /** It is about to be removed; so nobody decides that twice. */
  private boolean leaving;

  /**
   * @param nowMillis by the coordinator's clock, as everywhere here
   */
  CoordinatorSession(long nowMillis) {
    this.lastSeenMillis = nowMillis;
  }

  void connect(MemberSink other, long nowMillis) {
    sink = other;
    assignmentUnsent = true;
    lastSeenMillis = nowMillis;
  }

  /** The stream that is open now; null while it is broken. */
  @Nullable MemberSink sink() {
    return sink;
  }

  boolean isConnected() {
    return sink != null;
  }

  /** Its stream is broken: its grace begins now. */
  void disconnect(long nowMillis) {
    sink = null;
    lastSeenMillis = nowMillis;
  }

  void keepAlive(long nowMillis) {
    lastSeenMillis = nowMillis;
  }

  boolean isSilent(long nowMillis, int timeoutMillis) {
    return nowMillis - lastSeenMillis >= timeoutMillis;
  }

  /** Tells whether it has partitions to release. */
  void revoking(boolean revoking, long nowMillis) {
    if (!revoking) {
      revokingSinceMillis = NOT_REVOKING;
    } else if (revokingSinceMillis == NOT_REVOKING) {
      revokingSinceMillis = nowMillis;
    }
  }

  boolean isLateToRelease(long nowMillis, int timeoutMillis) {
    return revokingSinceMillis != NOT_REVOKING && nowMillis - revokingSinceMillis >= timeoutMillis;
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

  void leaving() {
    leaving = true;
  }

  void staying() {
    leaving = false;
  }
}
