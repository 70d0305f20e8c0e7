package dev.funes.identity;

import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The identity of a running node, with which it admits or rejects its peers. Thread-safe. */
public final class LocalIdentity {
  private static final Logger LOG = LoggerFactory.getLogger(LocalIdentity.class);

  private final Path directory;

  /** Counts on from the start, so that the stored time always grows while the node runs. */
  private final InstantSource clock;

  private final AtomicReference<StoredIdentity> current;
  private final MovedNodes moved = new MovedNodes();
  private final AtomicLong rejections = new AtomicLong();
  private final Object fileLock = new Object();
  private volatile StoredIdentity durable;
  private volatile @Nullable PeerIdentity successor;
  private volatile Headers headers = new Headers();
  private long viewVersion = -1; // guarded by this
  private ClusterMembers members = ClusterMembers.NONE; // guarded by this

  /** Saves the encoding and the check in most calls. It is replaced after each change. */
  private static final class Headers {
    private final Map<NodeId, String> sent = new ConcurrentHashMap<>();
    private final Map<String, NodeId> admitted = new ConcurrentHashMap<>();
  }

  /**
   * Ends the node's downtime, and stores that in the directory of the Raft logs.
   *
   * @param downtimeMillis how long the node was down, as far as that is known
   */
  public LocalIdentity(Path directory, StoredIdentity stored, ClusterTime time, long downtimeMillis)
      throws IOException {
    this.directory = directory;
    // A wrong clock may have stored a time far ahead. Downtimes must have a length all the same.
    long seenMillis = stored.identity().own().seenMillis();
    long nowMillis = time.millis();
    long startMillis = nowMillis > seenMillis ? nowMillis : seenMillis + downtimeMillis;
    this.durable = stored.with(stored.identity().startedAt(startMillis));
    InstantSource steady = time.steady();
    this.clock =
        InstantSource.offset(
            steady, Duration.ofMillis(durable.identity().own().seenMillis() - steady.millis()));
    this.current = new AtomicReference<>(durable);

    durable.write(directory);
    moved.heard(stored.identity().node(), stored.nodes());
  }

  public StoredIdentity current() {
    return current.get();
  }

  /** The value of {@link IdentityText#HEADER} for a peer. */
  public String headerFor(NodeId peer) {
    return headers.sent.computeIfAbsent(
        peer, _ -> IdentityText.encode(current().identity().sentTo(peer)));
  }

  /**
   * Checks a peer's header, and returns its node id.
   *
   * @param isRaft true to fsync the peer's directory if it is new, so that no other one can take
   *     over its votes and acknowledgements
   */
  public NodeId admit(@Nullable String header, boolean isRaft) throws RejectedPeerException {
    if (header == null) {
      throw reject(
          "the node does not say which cluster it belongs to; if it runs an older version, upgrade it");
    }
    Map<String, NodeId> admitted = headers.admitted;
    NodeId known = admitted.get(header);
    if (known != null) {
      return known;
    }
    try {
      PeerIdentity peer = IdentityText.decode(header);
      check(peer, isRaft);
      if (isRaft && !durable.identity().knowsDataOf(peer)) {
        store();
      }
      if (durable.identity().knowsDataOf(peer) && admitted.size() < 4 * Placement.NODES_MAX) {
        admitted.put(header, peer.id());
      }
      return peer.id();
    } catch (IllegalArgumentException e) {
      throw reject("the header " + IdentityText.HEADER + " is malformed");
    } catch (IOException e) {
      throw reject("cannot store the identity of a node: " + e);
    }
  }

  private void check(PeerIdentity peer, boolean isRaft) throws RejectedPeerException {
    while (true) {
      StoredIdentity now = current();
      if (!now.identity().agreesWith(peer)) {
        if (peer.succeeds(now.identity())) {
          successor = peer;
        }
        throw reject(IdentityMessages.difference(now.identity(), peer));
      }
      if (!isRaft && !now.identity().knowsDataOf(peer)) {
        return;
      }
      if (current.compareAndSet(now, now.with(now.identity().having(peer)))) {
        moved.heard(peer.node(), now.nodes());
        return;
      }
    }
  }

  /** Notes the address of a node that has responded with its identity. */
  public void observe(PeerIdentity peer) {
    StoredIdentity now = current();
    if (now.identity().agreesWith(peer)
        && now.identity().knowsDataOf(peer)
        && !peer.id().equals(now.identity().id())) {
      moved.heard(peer.node(), now.nodes());
    }
  }

  private RejectedPeerException reject(String reason) {
    countRejection();
    LOG.warn("rejected a call between nodes: {}", reason);
    return new RejectedPeerException(reason);
  }

  /** Counts a call that this node or its peer has rejected. */
  public void countRejection() {
    rejections.incrementAndGet();
  }

  /** Returns a rejected caller whose cluster was recovered from this node's, or null. */
  public @Nullable PeerIdentity successor() {
    return successor;
  }

  public long rejections() {
    return rejections.get();
  }

  /** Replaces the addresses of nodes that have moved, until they have registered again. */
  public Placement located(Placement placement) {
    return moved.applyTo(placement);
  }

  /** Follows the metadata. It never blocks on the disk. */
  public synchronized void update(ClusterView next) {

    List<NodeEndpoint> nodes = next.placement().nodes();
    if (!next.members().founded()
        || next.version() < viewVersion
        || (members.equals(next.members()) && current().nodes().equals(nodes))) {
      return;
    }
    viewVersion = next.version();
    members = next.members();
    current.updateAndGet(now -> new StoredIdentity(now.identity().having(next.members()), nodes));
    moved.registered(nodes);
    headers = new Headers();
  }

  /** Whether the nodes, the stage or the UUID have changed since the last {@link #store}. */
  public boolean hasChanged() {
    StoredIdentity now = current();
    StoredIdentity stored = durable;
    return !now.nodes().equals(stored.nodes())
        || now.identity().stage() != stored.identity().stage()
        || !now.identity().uuid().equals(stored.identity().uuid());
  }

  /** Fsyncs the identity with the current time, which peers learn only afterwards. */
  public void store() throws IOException {
    synchronized (fileLock) {
      long nowMillis = clock.millis();
      UnaryOperator<StoredIdentity> advance =
          each -> each.with(each.identity().runningAt(nowMillis));
      StoredIdentity next = advance.apply(current());
      next.write(directory);
      durable = next;
      current.updateAndGet(advance);
      headers = new Headers();
    }
  }
}
