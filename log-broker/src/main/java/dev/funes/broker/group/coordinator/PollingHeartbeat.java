package dev.funes.broker.group.coordinator;

import static java.util.Objects.requireNonNullElse;

import dev.funes.cluster.PartitionId;
import dev.funes.group.Assignor;
import dev.funes.group.Member;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The request of a polling member: one that has no stream, and learns its assignment from the
 * responses to its heartbeats.
 *
 * @param memberId chosen by the member; empty in a join to let the coordinator choose
 * @param instanceId the id of a static member, or empty
 * @param epoch the epoch of the last response, or {@link #JOIN}, {@link #LEAVE} or {@link #SUSPEND}
 * @param owned the partitions that the member consumes; null if it does not report them
 */
public record PollingHeartbeat(
    String memberId,
    String instanceId,
    long epoch,
    Settings settings,
    @Nullable Set<PartitionId> owned) {
  /** The epoch of a member that joins, or rejoins after it has dropped its partitions. */
  public static final int JOIN = 0;

  public static final int LEAVE = -1;

  /** The epoch of a static member that stops, and whose successor gets its partitions. */
  public static final int SUSPEND = -2;

  /**
   * The member's settings. Null means unchanged, or the default in a join.
   *
   * @param intervalMillis the heartbeat interval; 0 to let the coordinator choose
   */
  public record Settings(
      String clientId,
      String host,
      int sessionTimeoutMillis,
      int intervalMillis,
      @Nullable Integer rebalanceTimeoutMillis,
      @Nullable String zone,
      @Nullable SortedSet<String> topics,
      @Nullable String topicPattern,
      @Nullable Assignor assignor) {
    private static final int REBALANCE_MILLIS = 60_000;

    // Written out because javac drops @Nullable from the implicit constructor.
    public Settings(
        String clientId,
        String host,
        int sessionTimeoutMillis,
        int intervalMillis,
        @Nullable Integer rebalanceTimeoutMillis,
        @Nullable String zone,
        @Nullable SortedSet<String> topics,
        @Nullable String topicPattern,
        @Nullable Assignor assignor) {
      this.clientId = clientId;
      this.host = host;
      this.sessionTimeoutMillis = sessionTimeoutMillis;
      this.intervalMillis = intervalMillis;
      this.rebalanceTimeoutMillis = rebalanceTimeoutMillis;
      this.zone = zone;
      this.topics = topics;
      this.topicPattern = topicPattern;
      this.assignor = assignor;
    }

    ValidatedJoin joining(String memberId, String instanceId) {
      return new ValidatedJoin(
          memberId,
          instanceId,
          clientId,
          host,
          requireNonNullElse(zone, ""),
          requireNonNullElse(topics, new TreeSet<>()),
          requireNonNullElse(topicPattern, ""),
          requireNonNullElse(assignor, Assignor.BALANCED),
          sessionTimeoutMillis,
          requireNonNullElse(rebalanceTimeoutMillis, REBALANCE_MILLIS));
    }

    /** Returns the member with these settings; the same object if none was sent or has changed. */
    Member applyTo(Member member) {
      if (sessionTimeoutMillis == member.sessionTimeoutMillis()
          && rebalanceTimeoutMillis == null
          && zone == null
          && topics == null
          && topicPattern == null
          && assignor == null) {
        return member;
      }
      return new Member(
          member.id(),
          member.instanceId(),
          member.clientId(),
          member.host(),
          requireNonNullElse(zone, member.zone()),
          requireNonNullElse(topics, member.topics()),
          requireNonNullElse(topicPattern, member.topicPattern()),
          requireNonNullElse(assignor, member.assignor()),
          sessionTimeoutMillis,
          requireNonNullElse(rebalanceTimeoutMillis, member.rebalanceTimeoutMillis()),
          member.joinedMillis(),
          member.held());
    }
  }

  // Written out because javac drops @Nullable from the implicit constructor.
  public PollingHeartbeat(
      String memberId,
      String instanceId,
      long epoch,
      Settings settings,
      @Nullable Set<PartitionId> owned) {
    this.memberId = memberId;
    this.instanceId = instanceId;
    this.epoch = epoch;
    this.settings = settings;
    this.owned = owned == null ? null : Set.copyOf(owned);
  }
}
