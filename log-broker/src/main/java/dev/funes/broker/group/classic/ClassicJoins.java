package dev.funes.broker.group.classic;

import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Join;
import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.group.ConsumerProtocol;
import dev.funes.group.OpaqueBytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles the join requests of a classic group: new members, rejoins and static restarts. */
final class ClassicJoins {
  private static final int ID_PREFIX_LENGTH_MAX = 200;

  private final ClassicMembers members;
  private final ClassicRebalance rebalance;
  private final PendingResponses outbox;
  private final GroupClock clock;
  private final int membersMax;

  /** The ids that the first step of a join has issued, and when each expires. */
  private final Map<String, Long> issuedIds = new HashMap<>();

  ClassicJoins(
      ClassicMembers members,
      ClassicRebalance rebalance,
      PendingResponses outbox,
      GroupClock clock,
      int membersMax) {
    this.members = members;
    this.rebalance = rebalance;
    this.outbox = outbox;
    this.clock = clock;
    this.membersMax = membersMax;
  }

  boolean expectsMembers() {
    return !issuedIds.isEmpty();
  }

  void expireIds() {
    long now = clock.elapsedMillis();
    issuedIds.values().removeIf(until -> until <= now);
  }

  /** Returns false if the id is not waiting for its second step. */
  boolean withdraw(String id) {
    return issuedIds.remove(id) != null;
  }

  void join(Join join, String host, CompletableFuture<Joined> request) {
    Identity identity = join.member();
    boolean hasId = !identity.memberId().isEmpty();
    boolean issued = identity.instanceId().isEmpty() && withdraw(identity.memberId());
    LiveMember known =
        hasId ? members.find(identity) : members.withInstanceId(identity.instanceId());
    ClassicMember next =
        member(join, host, hasId ? identity.memberId() : newId(join), known, clock.nowMillis());
    Status status =
        hasId && !issued && known == null ? members.whyNot(identity) : validate(join, next, known);
    if (status != Status.OK) {
      outbox.add(request, Joined.rejected(status, identity.memberId()));
    } else if (!hasId && !next.isStatic() && join.twoStep()) {
      issuedIds.put(next.id(), clock.elapsedMillis() + join.sessionTimeoutMillis());
      outbox.add(request, Joined.rejected(Status.MEMBER_ID_REQUIRED, next.id()));
    } else {
      // The type can differ only if there is no other member.
      boolean sameType = join.protocolType().equals(rebalance.protocolType());
      rebalance.protocolType(join.protocolType());
      if (known == null) {
        add(next).awaitJoin(request);
        rebalance.extendDelay();
        rebalance.prepare();
      } else if (hasId) {
        rejoin(known, next, sameType, request);
      } else {
        replace(known, next, sameType, join.canSkipAssignment(), request);
      }
    }
  }

  private Status validate(Join join, ClassicMember next, @Nullable LiveMember known) {
    if (!ClassicLimits.allowsSessionTimeout(join.sessionTimeoutMillis())) {
      return Status.INVALID_SESSION_TIMEOUT;
    }
    boolean hasOthers = members.size() > (known == null ? 0 : 1);
    if (join.protocolType().isEmpty()
        || (hasOthers && !join.protocolType().equals(rebalance.protocolType()))
        || members.supported(join.protocols(), known).isEmpty()) {
      return Status.INCONSISTENT_PROTOCOL;
    }
    long bytes = members.sizeBytes() + next.sizeBytes() - (known == null ? 0 : known.sizeBytes());
    boolean full = known == null && members.size() + issuedIds.size() >= membersMax;
    return full || bytes > ClassicLimits.GROUP_BYTES_MAX ? Status.GROUP_FULL : Status.OK;
  }

  private LiveMember add(ClassicMember value) {
    LiveMember member = new LiveMember(value, outbox, clock);
    members.add(member);
    return member;
  }

  /**
   * A member that repeats its join has lost the response, and gets it again. The leader of a stable
   * group rejoins to have the assignment recomputed, for example for new partitions.
   */
  private void rejoin(
      LiveMember member, ClassicMember next, boolean sameType, CompletableFuture<Joined> request) {
    boolean unchanged = sameType && member.value().protocols().equals(next.protocols());
    boolean leads = member.id().equals(rebalance.leaderId());
    member.awaitJoin(request);
    if (unchanged
        && (rebalance.phase() == Phase.COMPLETING
            || (rebalance.phase() == Phase.STABLE && !leads))) {
      member.respond(rebalance.joined(member, false));
    } else {
      member.update(next);
      rebalance.prepare();
    }
  }

  /** A restarted static member fences its predecessor and, if it can, keeps its assignment. */
  private void replace(
      LiveMember former,
      ClassicMember next,
      boolean sameType,
      boolean canSkipAssignment,
      CompletableFuture<Joined> request) {
    former.rejectWaiting(Status.FENCED_INSTANCE);
    members.remove(former);
    LiveMember member = add(next);
    member.awaitJoin(request);
    if (former.isAdmitted()) {
      member.admit(false);
      outbox.recordChanged();
    }
    boolean leads = former.id().equals(rebalance.leaderId());
    if (leads) {
      rebalance.leaderId(member.id());
    }
    if (rebalance.phase() != Phase.STABLE || !sameType || !keepsAssignment(former.value(), next)) {
      rebalance.prepare();
    } else if (leads && !canSkipAssignment) {
      // Naming the former id as leader keeps the member from computing an assignment.
      member.respond(
          new Joined(
              Status.OK,
              member.id(),
              rebalance.generation(),
              rebalance.protocolType(),
              rebalance.protocol(),
              former.id(),
              List.of(),
              false));
    } else {
      member.respond(rebalance.joined(member, true));
    }
  }

  private boolean keepsAssignment(ClassicMember former, ClassicMember next) {
    String type = rebalance.protocolType();
    String protocol = rebalance.protocol();
    return members.selectProtocol().equals(protocol)
        && ConsumerProtocol.topics(type, former.metadata(protocol))
            .equals(ConsumerProtocol.topics(type, next.metadata(protocol)));
  }

  static ClassicMember member(
      Join join, String host, String id, @Nullable LiveMember known, long nowMillis) {
    return new ClassicMember(
        id,
        known == null ? join.member().instanceId() : known.value().instanceId(),
        join.clientId(),
        host,
        join.sessionTimeoutMillis(),
        join.rebalanceTimeoutMillis() > 0
            ? join.rebalanceTimeoutMillis()
            : join.sessionTimeoutMillis(),
        known == null ? nowMillis : known.value().joinedMillis(),
        join.protocols(),
        known == null ? OpaqueBytes.EMPTY : known.value().assignment());
  }

  static boolean isPrintable(String id) {
    return id.chars().allMatch(c -> c > ' ' && c < 0x7f);
  }

  /** Some assignors sort by member id, so a stable prefix gives a stable assignment. */
  static String newId(Join join) {
    String name =
        join.member().instanceId().isEmpty() ? join.clientId() : join.member().instanceId();
    boolean printable = !name.isEmpty() && isPrintable(name);
    String prefix =
        printable ? name.substring(0, Math.min(name.length(), ID_PREFIX_LENGTH_MAX)) : "member";
    return prefix + "-" + UUID.randomUUID();
  }
}
