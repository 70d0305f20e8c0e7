package dev.funes.raft.health;

import dev.funes.cluster.NodeId;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.Impairment;
import dev.funes.raft.Impairment.Cause;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node is slow: one of its delays is long, and several times that of most of
 * its peers. It asks the peers only while a delay is long or the node is slow. Not thread-safe.
 */
public final class SlowNodeRule {
  private static final Logger LOG = LoggerFactory.getLogger(SlowNodeRule.class);
  private static final int FACTOR = 4;
  private static final long RECOVERY_MILLIS = 10_000;

  /** With longer fsyncs, a node learns of new leaders and topics too late to serve clients. */
  private static final long SERVING_DISK_MILLIS_MAX = 1_000;

  /** Every request passes several threads, so it then takes seconds. */
  private static final long SERVING_CPU_MILLIS_MAX = 150;

  /** Closing connections disturbs clients more than a short stall does. */
  private static final long SERVING_GRACE_MILLIS = 5_000;

  private final NodeHealth health;
  private final Map<NodeId, CompletableFuture<NodeDelays>> calls = new HashMap<>();
  private final Map<NodeId, NodeDelays> responses = new HashMap<>();
  private boolean wasSlower;
  private long changedMillis;

  public SlowNodeRule(NodeHealth health) {
    this.health = health;
  }

  /** Publishes the result in {@link NodeHealth}. Called a few times a second. Does not block. */
  public void check(NodeDelays own, Set<NodeId> peers, long nowMillis) {
    Impairment before = health.own();
    List<Cause> suspects =
        Stream.of(Cause.values()).filter(each -> each.millis(own) >= millisMin(each)).toList();
    ask(before == null && suspects.isEmpty() ? Set.of() : peers, before != null);
    Cause cause =
        suspects.stream().filter(each -> isSlower(each, own, peers)).findFirst().orElse(null);
    if (wasSlower != (cause != null)) {
      wasSlower = cause != null;
      changedMillis = nowMillis;
    }
    Impairment after = next(before, cause, own, nowMillis - changedMillis);
    health.update(own, after);
    if (before == null && after != null) {
      LOG.warn("this node is much slower than its peers: {}", after.describe());
    } else if (before != null && after == null) {
      LOG.info("this node is no longer slower than its peers");
    }
  }

  /** False while a slow node only waits for its recovery time. */
  public boolean isStillSlower() {
    return wasSlower;
  }

  private static @Nullable Impairment next(
      @Nullable Impairment before, @Nullable Cause cause, NodeDelays own, long lastedMillis) {
    if (cause == null) {
      return before == null || lastedMillis >= RECOVERY_MILLIS
          ? null
          : new Impairment(before.cause(), before.millis(), false);
    }
    if (before == null && lastedMillis < confirmationMillis(cause)) {
      return null;
    }
    boolean cannotServe =
        cause != Cause.LINK
            && (own.diskMillis() > SERVING_DISK_MILLIS_MAX
                || own.cpuMillis() > SERVING_CPU_MILLIS_MAX)
            && lastedMillis >= SERVING_GRACE_MILLIS;
    return new Impairment(cause, cause.millis(own), cannotServe);
  }

  private static long millisMin(Cause cause) {
    return switch (cause) {
      case CPU -> 25;
      case DISK -> 60;
      case LINK -> 400;
    };
  }

  /** A link is probed only after a commit has been slow. */
  private static long confirmationMillis(Cause cause) {
    return cause == Cause.LINK ? 1_000 : 2_000;
  }

  /** Two faster peers are needed, or every commit would wait for a slow node anyway. */
  private boolean isSlower(Cause cause, NodeDelays own, Set<NodeId> peers) {
    int faster = 0;
    for (NodeId peer : peers) {
      NodeDelays theirs = responses.get(peer);
      // A response may not pass a congested link.
      if (theirs == null
          ? cause == Cause.LINK
          : FACTOR * cause.millis(theirs) <= cause.millis(own)) {
        faster++;
      }
    }
    return faster >= 2 && faster > peers.size() / 2;
  }

  private void ask(Set<NodeId> peers, boolean isSlow) {
    calls.keySet().retainAll(peers);
    responses.keySet().retainAll(peers);
    for (NodeId peer : peers) {
      CompletableFuture<NodeDelays> last = calls.get(peer);
      if (last != null && !last.isDone()) {
        continue;
      }
      if (last == null || last.isCompletedExceptionally()) {
        responses.remove(peer);
      } else {
        responses.put(peer, last.join());
      }
      calls.put(peer, health.peers().compare(peer, isSlow));
    }
  }
}
