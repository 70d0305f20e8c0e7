package dev.funes.broker.group.classic;

import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.broker.ClassicGroupApi.Synced;
import dev.funes.group.ClassicMember;
import dev.funes.group.OpaqueBytes;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A member of a classic group with its session and the requests on which it waits. */
final class LiveMember {
  private final PendingResponses outbox;
  private final GroupClock clock;

  private ClassicMember member;
  private long sizeBytes;
  private boolean admitted;
  private boolean owesSync;
  private long heardMillis;
  private @Nullable CompletableFuture<Joined> join;
  private @Nullable CompletableFuture<Synced> sync;

  LiveMember(ClassicMember member, PendingResponses outbox, GroupClock clock) {
    this.member = member;
    this.sizeBytes = member.sizeBytes();
    this.outbox = outbox;
    this.clock = clock;
    this.heardMillis = clock.elapsedMillis();
  }

  ClassicMember value() {
    return member;
  }

  String id() {
    return member.id();
  }

  long sizeBytes() {
    return sizeBytes;
  }

  void update(ClassicMember next) {
    member = next;
    sizeBytes = next.sizeBytes();
  }

  void assign(OpaqueBytes assignment) {
    update(member.withAssignment(assignment));
  }

  /**
   * True once it has been part of a generation. Only these members are stored: a new one may not
   * know its id yet, and the next coordinator would wait for it in vain.
   */
  boolean isAdmitted() {
    return admitted;
  }

  /** Makes it part of the current generation. */
  void admit(boolean mustSync) {
    admitted = true;
    owesSync = mustSync;
  }

  boolean owesSync() {
    return owesSync;
  }

  void heard() {
    heardMillis = clock.elapsedMillis();
  }

  /** A member cannot send heartbeats while it waits for a response. */
  boolean isExpired(long elapsedMillis) {
    return join == null
        && sync == null
        && elapsedMillis - heardMillis >= member.sessionTimeoutMillis();
  }

  boolean isJoining() {
    return join != null;
  }

  /** A repeated request supersedes the one that waits. */
  void awaitJoin(CompletableFuture<Joined> request) {
    respond(Joined.rejected(Status.REBALANCING, id()));
    join = request;
  }

  void awaitSync(CompletableFuture<Synced> request) {
    respond(Synced.rejected(Status.REBALANCING));
    sync = request;
    owesSync = false;
  }

  /** Responds to the join that waits, if there is one. */
  void respond(Joined result) {
    if (join != null) {
      outbox.add(join, result);
      join = null;
      heard();
    }
  }

  /** Responds to the sync that waits, if there is one. */
  void respond(Synced result) {
    if (sync != null) {
      outbox.add(sync, result);
      sync = null;
      heard();
    }
  }

  void rejectWaiting(Status status) {
    respond(Joined.rejected(status, id()));
    respond(Synced.rejected(status));
  }
}
