package dev.funes.raft.health;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Backoff;
import dev.funes.raft.Impairment;
import dev.funes.raft.Impairment.Cause;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.paths.PathMap;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node gives up its leaderships, and when its clients. Each row of the table in
 * docs/operations/slow-nodes.md needs a fault of this node, and other nodes that are better off. So
 * nothing moves if all nodes have the fault.
 *
 * <p>It depends only on its arguments and on its earlier calls. Not thread-safe.
 */
public final class HealthRule {
  private static final int FACTOR = 4;
  private static final long CPU_MILLIS_MIN = 25;
  private static final long DISK_MILLIS_MIN = 60;
  private static final long LINK_MILLIS_MIN = 400;
  private static final long STALLED_MILLIS_MIN = 3_000;

  /** With longer fsyncs, a node learns of new leaders and topics too late to serve clients. */
  private static final long SERVING_DISK_MILLIS_MAX = 1_000;

  /** Every request passes several threads, so it then takes seconds. */
  private static final long SERVING_CPU_MILLIS_MAX = 150;

  /** Closing connections disturbs clients more than a short stall does. */
  private static final long SERVING_GRACE_MILLIS = 5_000;

  /** Longer than the nodes disagree about a fault that begins or ends everywhere at once. */
  private static final long CONFIRMATION_MILLIS = 2_000;

  /** On a slow network, the peers may be unable to report that they are slow too. */
  private static final Backoff BACKOFF_MILLIS = new Backoff(2_000, 600_000);

  /**
   * What to do now.
   *
   * @param impairment null if the node is fit to lead
   * @param transfers the Raft groups to give up, each with its successor
   */
  public record Decision(@Nullable Impairment impairment, Map<RaftGroupId, NodeId> transfers) {}

  private final Map<Cause, Long> causeSinceMillis = new EnumMap<>(Cause.class);
  private final Map<RaftGroupId, Long> outdoneSinceMillis = new HashMap<>();
  private @Nullable Impairment impairment;
  private long faultEndMillis;
  private boolean isStallShared;
  private long backoffMillis;
  private long attemptMillis = Long.MIN_VALUE / 2;

  /** Whether the next observation needs the peers' delays. Asking also reports an impairment. */
  public boolean needsPeerDelays(NodeDelays own, List<LedGroup> led) {
    return impairment != null
        || own.cpuMillis() >= CPU_MILLIS_MIN
        || own.diskMillis() >= DISK_MILLIS_MIN
        || own.linkMillis() >= LINK_MILLIS_MIN
        || stalledMillis(led) >= STALLED_MILLIS_MIN / 2;
  }

  /** Called a few times a second. */
  public Decision decide(Observation seen, long nowMillis) {
    // If another leader has given up already, a stall is not the fault of either.
    isStallShared =
        stalledMillis(seen.led()) >= STALLED_MILLIS_MIN / 2
            && (isStallShared || !seen.impairedPeers().isEmpty());
    Cause confirmed = null;
    for (Cause cause : Cause.values()) {
      if (!holds(cause, seen)) {
        causeSinceMillis.remove(cause);
      } else if (nowMillis - causeSinceMillis.computeIfAbsent(cause, _ -> nowMillis)
              >= confirmationMillis(cause)
          && confirmed == null) {
        confirmed = cause;
      }
    }
    impairment = next(confirmed, seen, nowMillis);
    Map<RaftGroupId, NodeId> transfers = transfers(confirmed, seen, nowMillis);
    if (impairment == null && outdoneSinceMillis.isEmpty()) {
      backoffMillis -= Math.ceilDiv(backoffMillis, 8);
    }
    return new Decision(
        impairment, !transfers.isEmpty() && beginAttempt(nowMillis) ? transfers : Map.of());
  }

  private boolean holds(Cause cause, Observation seen) {
    PathMap paths = seen.paths();
    long own = millis(cause, seen);
    return switch (cause) {
      case CUT_OFF ->
          !paths.isIntact()
              && paths.isCutOff(paths.self())
              && (paths.hasConnectedPeer() || paths.isIsolated());
      case CPU ->
          own >= CPU_MILLIS_MIN
              && mostPeers(seen, false, theirs -> FACTOR * theirs.cpuMillis() <= own);
      case DISK ->
          own >= DISK_MILLIS_MIN
              && mostPeers(seen, false, theirs -> FACTOR * theirs.diskMillis() <= own);
      // A response may not pass a congested link.
      case LINK ->
          own >= LINK_MILLIS_MIN
              && mostPeers(seen, true, theirs -> FACTOR * theirs.linkMillis() <= own);
      // The rows for paths decide about a stall that a broken path of this node explains.
      case COMMITS ->
          own >= STALLED_MILLIS_MIN
              && !isStallShared
              && (paths.isIntact() || !paths.isCutOff(paths.self()))
              && mostPeers(seen, false, theirs -> !isTooSlowToServe(theirs));
    };
  }

  /** Two better peers are needed, or every commit would wait for an impaired node anyway. */
  private static boolean mostPeers(
      Observation seen, boolean withoutResponse, Predicate<NodeDelays> isBetter) {
    Set<NodeId> peers = seen.paths().peers();
    long better =
        peers.stream()
            .filter(peer -> {
              NodeDelays theirs = seen.peerDelays().get(peer);
              return theirs == null ? withoutResponse : isBetter.test(theirs);
            })
            .count();
    return better >= 2 && better > peers.size() / 2;
  }

  private static long millis(Cause cause, Observation seen) {
    return switch (cause) {
      case CUT_OFF -> 0;
      case CPU -> seen.delays().cpuMillis();
      case DISK -> seen.delays().diskMillis();
      case LINK -> seen.delays().linkMillis();
      case COMMITS -> stalledMillis(seen.led());
    };
  }

  private static long stalledMillis(List<LedGroup> led) {
    long longest = 0;
    for (LedGroup group : led) {
      longest = Math.max(longest, group.stalledMillis());
    }
    return longest;
  }

  /** A link is probed only after a commit has been slow. */
  private static long confirmationMillis(Cause cause) {
    return cause == Cause.LINK ? CONFIRMATION_MILLIS / 2 : CONFIRMATION_MILLIS;
  }

  /** Only a leader can show that it commits, so that cause is assumed to last longer. */
  private static long recoveryMillis(Cause cause) {
    return cause == Cause.COMMITS ? 30_000 : 10_000;
  }

  private @Nullable Impairment next(@Nullable Cause confirmed, Observation seen, long nowMillis) {
    if (confirmed != null || !causeSinceMillis.isEmpty()) {
      faultEndMillis = Long.MAX_VALUE;
    } else {
      faultEndMillis = Math.min(faultEndMillis, nowMillis);
    }
    if (confirmed != null) {
      return new Impairment(confirmed, millis(confirmed, seen), cannotServe(seen, nowMillis));
    }
    return impairment == null || faultEndMillis <= nowMillis - recoveryMillis(impairment.cause())
        ? null
        : new Impairment(impairment.cause(), impairment.millis(), false);
  }

  /** Kafka clients must reach the leader of a Raft group that no other voter can take over. */
  private boolean cannotServe(Observation seen, long nowMillis) {
    Predicate<Cause> lasts =
        cause ->
            nowMillis - causeSinceMillis.getOrDefault(cause, nowMillis) >= SERVING_GRACE_MILLIS;
    return (isTooSlowToServe(seen.delays()) && (lasts.test(Cause.CPU) || lasts.test(Cause.DISK)))
        || (lasts.test(Cause.CUT_OFF)
            && seen.led().stream().allMatch(group -> Successors.best(group, seen).isPresent()));
  }

  private static boolean isTooSlowToServe(NodeDelays delays) {
    return delays.diskMillis() > SERVING_DISK_MILLIS_MAX
        || delays.cpuMillis() > SERVING_CPU_MILLIS_MAX;
  }

  private Map<RaftGroupId, NodeId> transfers(
      @Nullable Cause confirmed, Observation seen, long nowMillis) {
    if (confirmed == null && seen.paths().isIntact()) {
      outdoneSinceMillis.clear();
      return Map.of();
    }
    Map<RaftGroupId, NodeId> transfers = new HashMap<>();
    Map<RaftGroupId, Long> before = Map.copyOf(outdoneSinceMillis);
    outdoneSinceMillis.clear();
    for (LedGroup group : seen.led()) {
      RaftGroupId id = group.status().group();
      NodeId to = Successors.best(group, seen).orElse(null);
      if (to == null) {
        continue;
      }
      long since = before.getOrDefault(id, nowMillis);
      boolean isOutdone = Successors.isBetter(to, group, seen.paths());
      if (isOutdone) {
        outdoneSinceMillis.put(id, since);
      }
      // With two voters, every commit would wait for a slow node anyway.
      boolean helps = confirmed == Cause.CUT_OFF || group.voters(seen.paths().self()).size() > 2;
      if ((confirmed != null && helps) || (isOutdone && nowMillis - since >= CONFIRMATION_MILLIS)) {
        transfers.put(id, to);
      }
    }
    return Collections.unmodifiableMap(transfers);
  }

  private boolean beginAttempt(long nowMillis) {
    if (nowMillis - attemptMillis < backoffMillis) {
      return false;
    }
    attemptMillis = nowMillis;
    backoffMillis = BACKOFF_MILLIS.next(backoffMillis);
    return true;
  }
}
