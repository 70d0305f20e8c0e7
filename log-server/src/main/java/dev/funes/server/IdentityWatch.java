package dev.funes.server;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.identity.IdentityRules;
import dev.funes.identity.LocalIdentity;
import dev.funes.identity.PeerIdentity;
import dev.funes.identity.StoredIdentity;
import dev.funes.identity.Verdict;
import dev.funes.raft.FatalHandler;
import dev.funes.replication.node.Replica;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a running node's identity on disk, finds nodes that have moved, and stops the node if the
 * others turn out to have another history.
 */
final class IdentityWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IdentityWatch.class);
  private static final long CHECK_MILLIS = 1_000;

  /** A copy of the directory that is older by about this much is recognized. */
  private static final long STORE_MILLIS = 10_000;

  private final Scheduler thread = new Scheduler("funes-identity");
  private final PeerComparison peers;
  private final LocalIdentity identity;
  private final FatalHandler fatal;
  private long rejections;
  private boolean hadLeader;
  private volatile boolean stopped;

  IdentityWatch(PeerComparison peers, LocalIdentity identity, FatalHandler fatal) {
    this.peers = peers;
    this.identity = identity;
    this.fatal = fatal;
  }

  void start(Replica replica) {
    replica.metadata().addListener(identity::update);
    identity.update(replica.view());
    thread.every("store the identity", STORE_MILLIS, this::store);
    thread.nowAndEvery("compare identities", CHECK_MILLIS, () -> check(replica));
  }

  private void check(Replica replica) {
    if (identity.hasChanged()) {
      store();
    }
    hadLeader |= replica.leader(RaftGroupId.METADATA) != null;
    long before = rejections;
    rejections = identity.rejections();
    if (stopped || (rejections == before && !seeksMovedNodes(replica))) {
      return;
    }
    // Before the survey: afterwards, the node may have seen a peer run that responded while down.
    StoredIdentity own = identity.current();
    try {
      // A node that started together with its successor must not serve until a survey succeeds.
      PeerIdentity successor = hadLeader ? null : identity.successor();
      List<PeerIdentity> responses =
          successor == null ? peers.responses(own, peers.ask(own, false)) : List.of(successor);
      responses.forEach(identity::observe);
      if (!stopped
          && peers.decide(own, responses, IdentityRules.Phase.RUNNING)
              instanceof Verdict.Stop stop) {
        stopped = true;
        fatal.fatal(stop.reason(), null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** With a leader, the node learns new addresses from the metadata. */
  private boolean seeksMovedNodes(Replica replica) {
    Placement known = identity.located(replica.placement());
    return replica.leader(RaftGroupId.METADATA) == null
        && peers.config().placement().nodes().stream()
            .anyMatch(listed -> {
              NodeEndpoint node = known.node(listed.id());
              return node != null && !node.hasAddressesOf(listed);
            });
  }

  private synchronized void store() {
    try {
      if (!stopped) {
        identity.store();
      }
    } catch (IOException e) {
      // The file still has its previous content, and no peer has learned the new time.
      LOG.warn("failed to store the node's identity: {}", e.toString());
    }
  }

  @Override
  public synchronized void close() {
    store();
    stopped = true;
    thread.shutdownNow();
  }
}
