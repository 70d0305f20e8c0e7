package dev.funes.server;

import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.server.grpc.peer.FirstContact;
import dev.funes.server.grpc.peer.FirstContact.PeerView;
import dev.funes.server.grpc.transport.PeerDialer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a node may start with its data directory. An empty directory is ambiguous: the
 * node may be new, or it may have lost data that it acknowledged. The check therefore asks the
 * other nodes whether they know the node.
 */
final class StartupCheck {
  private static final Logger LOG = LoggerFactory.getLogger(StartupCheck.class);

  /** How long a node with an empty directory waits for other nodes to respond. */
  static final int CONTACT_MILLIS = 3_000;

  /**
   * How long a joining node waits. It is longer because the node cannot start without a response.
   */
  static final int JOIN_CONTACT_MILLIS = 10_000;

  private static final String REJECTED_FILE = "refused";

  private StartupCheck() {}

  /**
   * Records that the cluster knows the node with a different data directory. The marker prevents
   * later starts, so the node cannot vote again even while no other node is reachable.
   */
  static void markRejected(Path data, String why) {
    Path mark = data.resolve(REJECTED_FILE);
    try (FileChannel file =
        FileChannel.open(mark, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap((why + "\n").getBytes(StandardCharsets.UTF_8)));
      file.force(true);
    } catch (IOException e) {
      LOG.error("failed to write {}", mark, e);
    }
  }

  private static void requireNotRejected(Path data) throws IOException {
    Path mark = data.resolve(REJECTED_FILE);
    if (Files.exists(mark)) {
      throw new StartException(data + ": " + Files.readString(mark));
    }
  }

  /** Returns the identity of a usable data directory, or null if it is empty. It writes nothing. */
  static @Nullable NodeIdentity find(NodeConfig config) throws IOException {
    RestoreMark.requireNoneUnfinished(config.data());
    if (RecoveryFiles.isUnfinished(config.data())) {
      throw new StartException(
          config.data()
              + ": a recovery was interrupted; run the same 'funes recover' again to finish it");
    }
    requireNotRejected(config.data());
    NodeIdentity found = NodeIdentity.read(config.data(), config);
    if (found != null) {
      RaftData.requireOwn(config, found);
    } else if (RaftData.hasLogs(config.raftData())) {
      throw new StartException(
          "%s: contains Raft logs, but %s is missing from the data directory %s; check 'data' and 'raft-data'"
              .formatted(config.raftData(), IdentityFile.NAME, config.data()));
    }
    return found;
  }

  /** Rejects a start with unmigrated data while an older version serves it. It writes nothing. */
  static void requireNoOlderPeer(
      NodeConfig config, @Nullable NodeIdentity found, int contactMillis, PeerDialer dialer) {
    if (found != null
        && Math.max(found.featureLevel(), found.initialFeatureLevel()) < FeatureLevel.OLDEST) {
      ask(dialer, others(config), contactMillis).forEach(OlderPeers::requireCompatible);
    }
  }

  /**
   * Stores what {@link #find} has returned, or a new identity if that was null.
   *
   * @param contactMillis see {@link #CONTACT_MILLIS}; 0 if no other node is running
   */
  static NodeIdentity store(
      NodeConfig config,
      @Nullable NodeIdentity found,
      boolean joins,
      int contactMillis,
      PeerDialer dialer)
      throws IOException {
    if (found != null) {
      found.write(config.data()); // upgrades the format and restores a missing copy
      RestoreMark restored = found.started() ? null : RestoreMark.read(config.data());
      if (restored != null && contactMillis > 0 && !others(config).isEmpty()) {
        ask(dialer, others(config), contactMillis)
            .forEach(view -> restored.requireSameRestore(config, view));
      }
      return found;
    }
    NodeIdentity identity =
        joins
            ? checkJoin(config, dialer).asJoined()
            : checkBootstrap(config, contactMillis, dialer);
    identity.write(config.data());
    return identity;
  }

  /**
   * Returns the placement that the node uses until it learns the current one from the metadata Raft
   * group.
   */
  static Placement placement(NodeConfig config, NodeIdentity identity) {
    Placement configured = config.placement();
    // A joining node has no replicas until the cluster assigns some.
    List<NodeEndpoint> founders =
        configured.nodes().stream()
            .filter(node -> !identity.joined() || !node.id().equals(config.self()))
            .filter(node -> identity.joined() || identity.nodes().contains(node.id().value()))
            .toList();
    return new Placement(
        configured.clusterId(),
        founders,
        Math.min(identity.replicationFactor(), founders.size()),
        identity.raftGroups());
  }

  private static NodeIdentity checkBootstrap(
      NodeConfig config, int contactMillis, PeerDialer dialer) {
    List<NodeEndpoint> others = others(config);
    List<PeerView> responses =
        contactMillis > 0 && !others.isEmpty() ? ask(dialer, others, contactMillis) : List.of();
    responses.forEach(view -> requireUnknown(config, view));
    return NodeIdentity.create(config, foundingCount(config, responses), FeatureLevel.SUPPORTED);
  }

  /**
   * Follows the founders that are already running, even before they have stored their placement.
   */
  static int foundingCount(NodeConfig config, List<PeerView> responses) {
    return responses.stream()
        .min(
            Comparator.<PeerView, Boolean>comparing(view -> !view.founded())
                .thenComparingInt(PeerView::foundingRaftGroupCount))
        .map(view -> foundingCount(config, view))
        .orElse(config.placement().dataRaftGroupCount());
  }

  private static int foundingCount(NodeConfig config, PeerView view) {
    int configured = config.placement().dataRaftGroupCount();
    if (config.raftGroupsGiven() && view.foundingRaftGroupCount() != configured) {
      throw new StartException(
          "the cluster was founded with %d data raft groups, but 'raft-groups' is %d in the configuration; remove the setting"
              .formatted(view.foundingRaftGroupCount(), configured));
    }
    return view.foundingRaftGroupCount();
  }

  private static NodeIdentity checkJoin(NodeConfig config, PeerDialer dialer) {
    List<NodeEndpoint> others = others(config);
    for (PeerView view : ask(dialer, others, JOIN_CONTACT_MILLIS)) {
      if (view.founded()) {
        requireUnknown(config, view);
        return NodeIdentity.create(
            config,
            foundingCount(config, view),
            Math.min(view.initialFeatureLevel(), FeatureLevel.SUPPORTED));
      }
    }
    throw new StartException(
        "node %s cannot join: no node of an existing cluster responded at %s; check the addresses, and that the 'security' section matches the cluster's"
            .formatted(
                config.self(),
                String.join(", ", others.stream().map(NodeEndpoint::clientAddress).toList())));
  }

  /**
   * Rejects the start unless the node is new to the cluster or has not registered a directory yet.
   */
  private static void requireUnknown(NodeConfig config, PeerView view) {
    int self = config.self().value();
    String cluster = config.placement().clusterId();
    if (!view.clusterId().equals(cluster)) {
      throw new StartException(
          "node %d belongs to cluster %s, but 'cluster' is %s in the configuration"
              .formatted(view.respondedBy(), view.clusterId(), cluster));
    }
    OlderPeers.requireCompatible(view);
    if (view.retired().contains(self)) {
      throw new StartException(
          "node %d was removed from the cluster; node ids cannot be reused, so choose a new id"
              .formatted(self));
    }
    String dataId = view.dataIds().getOrDefault(self, "");
    if (ClusterMembers.isReservation(dataId)) {
      throw new StartException(
          "the cluster was restored from a backup, but the data directory %s is empty; run 'funes restore' for node %d too"
              .formatted(config.data(), self));
    }
    if (!dataId.isEmpty()) {
      throw new StartException(
          "node %d had data before, but its data directory %s is empty; use 'funes cluster replace-node %d ...' to replace it under a new id"
              .formatted(self, config.data(), self));
    }
    if (!config.join() && view.founded() && !view.dataIds().containsKey(self)) {
      throw new StartException(
          "the cluster has nodes %s but no node %d; start it with --join, then add it with 'funes cluster add-node'"
              .formatted(new TreeSet<>(view.dataIds().keySet()), self));
    }
  }

  private static List<NodeEndpoint> others(NodeConfig config) {
    return config.placement().nodes().stream()
        .filter(node -> !node.id().equals(config.self()))
        .toList();
  }

  private static List<PeerView> ask(PeerDialer dialer, List<NodeEndpoint> nodes, int millisMax) {
    try {
      List<PeerView> responses = FirstContact.ask(dialer, nodes, millisMax);
      LOG.debug("responses from the other nodes: {}", responses);
      return responses;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("startup was interrupted", e);
    }
  }

  static boolean isNew(Path data) {
    return !IdentityFile.exists(data);
  }
}
