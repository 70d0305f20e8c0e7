package dev.funes.server;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.concurrent.Scheduler;
import dev.funes.identity.LocalIdentity;
import dev.funes.identity.StoredIdentity;
import dev.funes.replication.node.Replica;
import dev.funes.server.grpc.peer.ClockRounds;
import dev.funes.server.grpc.peer.ClockRounds.Voters;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.time.ClockFile;
import dev.funes.time.ClockStatus;
import dev.funes.time.ClusterClock;
import dev.funes.time.ClusterTime;
import dev.funes.time.HostClock;
import dev.funes.time.Moment;
import dev.funes.time.TimeState;
import dev.funes.units.Amounts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's cluster time: loads it, starts its rounds, stores it and logs its warnings. */
final class NodeClock implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeClock.class);
  private static final long STORE_MILLIS = 5_000;

  private final NodeConfig config;
  private final ClusterClock clock;
  private final @Nullable TimeState stored;

  /** Apart from the rounds, which must go on while the disk hangs. */
  private final Scheduler disk = new Scheduler("funes-clock-file");

  private final AtomicBoolean storing = new AtomicBoolean();
  private @Nullable ClockRounds rounds;
  private volatile @Nullable Path directory;
  private volatile Supplier<Voters> voters;

  // Only the round that is running uses these.
  private long storedMillis;
  private long expiryLeadMillis;
  private ClockStatus last = ClockStatus.RIGHT;
  private boolean hasWarned;

  NodeClock(NodeConfig config, HostClock host) {
    this.config = config;
    this.stored = ClockFile.read(config.raftData());
    this.clock = new ClusterClock(host, stored, Duration.ofMillis(config.clockHoldMillis()));
    this.voters = () -> new Voters(MetadataVoters.founders(config.placement()), config.placement());
  }

  ClusterClock time() {
    return clock;
  }

  /**
   * Asks the other nodes for the time, and keeps doing so.
   *
   * @param hasRunningPeer false if no other node has just responded, so that none is waited for
   */
  ClockRounds start(PeerDialer dialer, StoredIdentity known, boolean hasRunningPeer) {
    // The file may list only the founders, and the identity may have addresses that have changed.
    Map<NodeId, NodeEndpoint> nodes = new TreeMap<>();
    for (NodeEndpoint node : known.nodes()) {
      NodeEndpoint listed = Objects.requireNonNullElse(config.placement().node(node.id()), node);
      nodes.put(node.id(), listed);
    }
    Placement placement =
        nodes.values().stream().anyMatch(a -> nodes.values().stream().anyMatch(a::collidesWith))
            ? config.placement()
            : Placement.of(config.placement().clusterId(), List.copyOf(nodes.values()));
    Voters first = new Voters(MetadataVoters.founders(placement), placement);
    voters = () -> first;
    ClockRounds started =
        new ClockRounds(clock, config.self(), () -> voters.get(), dialer, this::observe);
    rounds = started;
    started.start(hasRunningPeer || first.ids().size() == 1);
    return started;
  }

  /** From now on, the clocks of the metadata's voters count. A majority of them is running. */
  void follow(Replica replica, LocalIdentity identity) {
    Supplier<Voters> before = voters;
    voters =
        () -> {
          ClusterView view = replica.view();
          return view.members().founded()
              ? new Voters(MetadataVoters.of(view), identity.located(view.placement()))
              : before.get();
        };
  }

  /** The time since the node last stored its time, or 0. */
  long downtimeMillis() {
    return stored == null ? 0 : Math.max(0, clock.millis() - stored.agreedMicros() / 1_000);
  }

  /** Stores the time from now on. The directory of the Raft logs must be locked. */
  void startStoring() {
    directory = config.raftData();
    store();
  }

  private void observe(ClockStatus status) {
    long now = clock.steady().millis();
    if (directory != null
        && clock.isEstablished()
        && now - storedMillis >= STORE_MILLIS
        && !storing.getAndSet(true)) {
      storedMillis = now;
      var _ = disk.execute("store the time", this::store);
    }
    log(status);
  }

  /** Logs what has changed. The status and the metrics show what lasts. */
  private void log(ClockStatus status) {
    Moment now = clock.moment();
    long leadMillis = now.expiryMillis() - now.steadyMillis();
    long stepMillis = leadMillis - expiryLeadMillis;
    expiryLeadMillis = leadMillis;
    if (last.holdMillis() > 0 && Math.abs(stepMillis) > ClusterTime.AHEAD_MILLIS_MAX) {
      LOG.warn(
          "the hold has ended: cluster time moves {} {}, and data now expires by that time",
          Amounts.duration((double) Math.abs(stepMillis)),
          stepMillis > 0 ? "ahead" : "back");
    } else if (last.isHeld() && !status.isHeld()) {
      LOG.info("the hold has ended, because the clocks agree with cluster time again");
    }
    if (status.differsFrom(last)) {
      List<String> warnings = status.warnings(config.self().value());
      warnings.forEach(LOG::warn);
      if (hasWarned && warnings.isEmpty() && !last.isHeld()) {
        LOG.info("the clock of this node agrees with cluster time again");
      }
      hasWarned = !warnings.isEmpty();
    }
    last = status;
  }

  private synchronized void store() {
    storing.set(false);
    Path to = directory;
    TimeState state = clock.reading().cluster();
    try {
      if (to != null && state != null) {
        ClockFile.write(to, state);
      }
    } catch (IOException e) {
      LOG.warn("failed to store the time: {}", e.toString());
    }
  }

  @Override
  public synchronized void close() {
    if (rounds != null) {
      rounds.close();
    }
    store();
    directory = null;
    disk.shutdown();
  }
}
