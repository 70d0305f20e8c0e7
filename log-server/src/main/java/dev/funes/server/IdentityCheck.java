package dev.funes.server;

import dev.funes.broker.NodeSecurity;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.identity.IdentityRules;
import dev.funes.identity.LocalIdentity;
import dev.funes.identity.PeerIdentity;
import dev.funes.identity.StoredIdentity;
import dev.funes.identity.Verdict;
import dev.funes.raft.storage.RaftGroupDirectory;
import dev.funes.replication.disk.Quarantine;
import dev.funes.replication.metadata.MetadataState;
import dev.funes.server.grpc.peer.IdentityService;
import dev.funes.server.grpc.peer.IdentitySurvey;
import dev.funes.server.grpc.service.WaitingServer;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a node's identity with those of the others, before the node opens or creates any data.
 */
final class IdentityCheck {
  private static final Logger LOG = LoggerFactory.getLogger(IdentityCheck.class);
  private static final long PAUSE_MILLIS_MIN = 200;
  private static final long PAUSE_MILLIS_MAX = 2_000;
  private static final int ROUNDS_PER_WARNING = 30;

  private final NodeConfig config;
  private final @Nullable NodeSecurity security;
  private final PeerComparison peers;
  private final @Nullable NodeIdentity found;
  private final boolean waitsForFounders;

  /**
   * The other founders, which do not respond between their own check and the end of their start.
   */
  private final Map<NodeId, PeerIdentity> founders = new ConcurrentHashMap<>();

  private final Semaphore arrivals = new Semaphore(0);
  private volatile StoredIdentity own;
  private List<PeerIdentity> responses = List.of();
  private boolean hasRunningPeer;

  /**
   * @param found null if the data directory is empty
   */
  IdentityCheck(
      NodeConfig config,
      @Nullable NodeSecurity security,
      PeerDialer dialer,
      @Nullable NodeIdentity found,
      boolean waitsForFounders)
      throws IOException {
    this.config = config;
    this.security = security;
    this.peers = new PeerComparison(config, dialer);
    this.found = found;
    this.waitsForFounders = waitsForFounders;
    this.own = found == null ? empty(config, UUID.randomUUID().toString()) : load(config, found);
  }

  private static StoredIdentity empty(NodeConfig config, String dataId) {
    return new StoredIdentity(
        PeerIdentity.ofEmpty(config.placement().clusterId(), config.endpoint(), dataId),
        config.placement().nodes());
  }

  /** After an upgrade or a restore, the identity comes from the metadata. */
  static StoredIdentity load(NodeConfig config, NodeIdentity found) throws IOException {
    StoredIdentity stored = StoredIdentity.read(config.raftData());
    if (stored != null && stored.identity().own().dataId().equals(found.dataId())) {
      return stored.with(stored.identity().at(config.endpoint()));
    }
    StoredIdentity empty = empty(config, found.dataId());
    var log = RaftGroupDirectory.of(config.raftData(), found.cluster(), RaftGroupId.METADATA);
    try {
      MetadataState metadata =
          MetadataState.offline(
              Quarantine.groupFiles(config.data(), RaftGroupId.METADATA), config.placement());
      log.replay(metadata, log.appliedIndex());
      return new StoredIdentity(
          empty.identity().having(metadata.view().members()), metadata.view().placement().nodes());
    } catch (IOException e) {
      LOG.debug("cannot read the metadata; the start reports and handles that", e);
      return empty;
    }
  }

  /** Waits as long as the rules require. Throws {@link StartException} if the node must not run. */
  void run() throws IOException {
    requireFreeAddress();
    try {
      Verdict verdict = round(found == null && !waitsForFounders);
      if (verdict instanceof Verdict.Wait) {
        verdict = await(verdict);
      }
      if (verdict instanceof Verdict.Stop stop) {
        throw new StartException(config.data() + ": " + stop.reason());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("startup was interrupted", e);
    }
  }

  /** The metadata cannot hold one address twice, even briefly. */
  private void requireFreeAddress() {
    for (NodeEndpoint other : own.nodes()) {
      if (own.identity().isMember() && config.endpoint().collidesWith(other)) {
        throw new StartException(
            "node %s cannot move to %s, where node %s is registered; start the cluster once with an unused host or unused ports for that node"
                .formatted(config.self(), config.endpoint().clientAddress(), other.id()));
      }
    }
  }

  private Verdict await(Verdict first) throws IOException, InterruptedException {
    var service = new IdentityService(() -> own.identity().whileDown(), this::note);
    try (var _ =
        new WaitingServer(
            config.apiAddresses().bindHosts(),
            config.endpoint().clientPort(),
            config.limits(),
            security,
            service)) {
      Verdict verdict = first;
      String logged = "";
      for (long round = 1; verdict instanceof Verdict.Wait(String reason); round++) {
        if (round % ROUNDS_PER_WARNING == 0) {
          LOG.warn("node {} is still waiting: {}", config.self(), reason);
        } else if (!reason.equals(logged)) {
          LOG.info("node {} is waiting: {}", config.self(), reason);
        }
        logged = reason;
        var _ =
            arrivals.tryAcquire(
                Math.min(round * PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX), TimeUnit.MILLISECONDS);
        verdict = round(false);
      }
      return verdict;
    }
  }

  private void note(PeerIdentity peer) {
    if (own.identity().isMember() || peer.isMember() || !own.identity().agreesWith(peer)) {
      founders.remove(peer.id());
    } else if (config.placement().node(peer.id()) != null
        && founders.put(peer.id(), peer) == null) {
      arrivals.release();
    }
  }

  private Verdict round(boolean reconnects) throws InterruptedException {
    IdentitySurvey survey = peers.ask(own.with(own.identity().whileDown()), reconnects);
    responses = peers.responses(own, survey);
    hasRunningPeer =
        survey.hasOlderVersion()
            || responses.stream().anyMatch(peer -> peer.own().seenMillis() > 0);
    responses.forEach(this::note);
    if ((found == null || found.joined())
        && own.identity().uuid().isEmpty()
        && !own.identity().isMember()) {
      responses.stream()
          .filter(peer -> peer.isRecovered() && peer.isMember())
          .findFirst()
          .ifPresent(
              peer -> own = own.with(own.identity().inRecovery(peer.uuid(), peer.predecessor())));
    }
    boolean isFounding = found == null ? !config.join() : found.isFounding();
    return peers.decide(
        own.with(own.identity().whileDown()),
        Stream.concat(responses.stream(), founders.values().stream()).toList(),
        isFounding && !joinsRecovery() && waitsForFounders
            ? IdentityRules.Phase.FOUNDING_WITH_ALL
            : IdentityRules.Phase.STARTING);
  }

  /** The empty nodes of a recovered cluster join it, whatever their configuration says. */
  boolean joinsRecovery() {
    return own.identity().isRecovered();
  }

  StoredIdentity stored() {
    return own;
  }

  boolean hasRunningPeer() {
    return hasRunningPeer;
  }

  /** Stores the identity. The directory of the Raft logs must be locked. */
  LocalIdentity open(NodeIdentity node, ClusterTime time, long downtimeMillis) throws IOException {
    LocalIdentity local =
        new LocalIdentity(
            config.raftData(),
            own.with(own.identity().withDataId(node.dataId())),
            time,
            downtimeMillis);
    responses.forEach(local::observe);
    return local;
  }
}
