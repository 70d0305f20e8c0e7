package dev.funes.server;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.replication.GroupLimits;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.ScrubLimits;
import dev.funes.server.grpc.ApiAddresses;
import dev.funes.server.grpc.ApiLimits;
import java.nio.file.Path;
import java.util.List;

/**
 * What one node of a cluster is to be: the configuration file, read for one node id.
 *
 * <p>The file is the same on every node. Required are {@code cluster}, {@code data} (where {@code
 * {id}} stands for the node's id) and {@code nodes}; everything else has a default.
 *
 * @param self the node to run; one of the placement's
 * @param placement the cluster
 * @param data the node's own directory
 * @param raftData the directory of its Raft logs, votes and voters
 * @param join whether it comes to a cluster that is there already, when its directory is new
 * @param raftGroupsGiven whether the number of raft groups is written there, and not the default of
 *     a new cluster
 * @param entriesPort where leaders connect to send entries; 0: any that is free
 * @param raftBindHost the local address of the Raft port and the entries port
 * @param apiAddresses the local addresses of the client port, and the addresses given to clients
 */
public record NodeConfig(
    NodeId self,
    Placement placement,
    Path data,
    Path raftData,
    ApiLimits limits,
    ReplicaLimits replicaLimits,
    boolean join,
    boolean raftGroupsGiven,
    int entriesPort,
    String raftBindHost,
    ApiAddresses apiAddresses) {

  /** Name of the directory of the Raft logs in the data directory, unless it is elsewhere. */
  static final String RAFT_DATA_DEFAULT = "raft";

  private static final int RAFT_GROUPS_MAX = 1_000;
  private static final long MIB = 1L << 20;

  /** A batch goes into one entry of the Raft log, whole, with a little around it. */
  private static final int BATCH_BYTES_MAX = 4 << 20;

  private static final long DAY_MILLIS = 24L * 60 * 60 * 1_000;
  private static final long YEARS_MILLIS = 100 * 365 * DAY_MILLIS;

  /** A node that binds and advertises its own host. */
  public NodeConfig(
      NodeId self,
      Placement placement,
      Path data,
      Path raftData,
      ApiLimits limits,
      ReplicaLimits replicaLimits,
      boolean join,
      boolean raftGroupsGiven,
      int entriesPort) {
    this(
        self,
        placement,
        data,
        raftData,
        limits,
        replicaLimits,
        join,
        raftGroupsGiven,
        entriesPort,
        endpoint(self, placement).host(),
        ApiAddresses.of(endpoint(self, placement)));
  }

  /** Reads the file; throws {@link StartException} with one line at the first mistake. */
  public static NodeConfig load(Path file, int nodeId) {
    return load(file, nodeId, false);
  }

  /**
   * As above.
   *
   * @param join as if the file said {@code join: true}
   */
  public static NodeConfig load(Path file, int nodeId, boolean join) {
    return read(file, ConfigFile.read(file), nodeId, join);
  }

  /** The configuration of every node of the file, in the file's order. */
  public static List<NodeConfig> loadAll(Path file, boolean join) {
    ConfigSection top = ConfigFile.read(file);
    return ConfiguredNodes.read(top).endpoints().stream()
        .map(node -> read(file, top, node.id().value(), join))
        .toList();
  }

  private static NodeConfig read(Path file, ConfigSection top, int nodeId, boolean join) {
    String cluster = top.text("cluster");
    if (!cluster.matches("[a-zA-Z0-9._-]{1,100}")) {
      throw top.problem(
          "cluster", "must be 1 to 100 of [a-zA-Z0-9._-], was " + top.shown("cluster"));
    }
    ConfigPaths paths = ConfigPaths.ofThisProcess();
    Path data = paths.directory(top, "data", nodeId);
    Path raftData =
        top.has("raft-data")
            ? paths.directory(top, "raft-data", nodeId)
            : data.resolve(RAFT_DATA_DEFAULT);
    if (data.normalize().startsWith(raftData.normalize())) {
      throw top.problem("raft-data", "must not be the data directory, nor hold it");
    }
    ConfiguredNodes configured = ConfiguredNodes.read(top);
    List<NodeEndpoint> nodes = configured.endpoints();
    int replicationFactor =
        top.integer("replication-factor", 1, Placement.NODES_MAX, Math.min(3, nodes.size()));
    boolean joins = top.flag("join", false) || join;
    if (joins && nodes.size() == 1) {
      throw top.problem(
          "nodes", "must name at least one node of the cluster beside the one that joins it");
    }
    if (joins) {
      replicationFactor = Math.min(replicationFactor, nodes.size()); // the cluster has its own
    }
    if (replicationFactor > nodes.size()) {
      throw top.problem(
          "replication-factor",
          "is " + replicationFactor + ", more than the " + nodes.size() + " nodes");
    }
    int raftGroups =
        top.integer(
            "raft-groups", 1, RAFT_GROUPS_MAX, Placement.defaultDataRaftGroupCount(nodes.size()));
    boolean raftGroupsGiven = top.has("raft-groups");
    ConfigSection limitSection = top.section("limits");
    ApiLimits limits = apiLimits(limitSection);
    ReplicaLimits replicaLimits = replicaLimits(top, limitSection);
    limitSection.rejectUnknownKeys();
    top.rejectUnknownKeys();

    ConfiguredNodes.Node self = configured.find(nodeId);
    if (self == null) {
      String ids = String.join(", ", nodes.stream().map(node -> "" + node.id().value()).toList());
      throw new StartException(file + ": no node with id " + nodeId + "; 'nodes' has " + ids);
    }
    return new NodeConfig(
        new NodeId(nodeId),
        new Placement(cluster, nodes, replicationFactor, raftGroups),
        data,
        raftData,
        limits,
        replicaLimits,
        joins,
        raftGroupsGiven,
        self.entriesPort(),
        self.bindHost(),
        new ApiAddresses(List.of(self.bindHost()), configured.advertised()));
  }

  /** Where the other nodes reach this node. */
  public NodeEndpoint endpoint() {
    return endpoint(self, placement);
  }

  private static NodeEndpoint endpoint(NodeId self, Placement placement) {
    NodeEndpoint endpoint = placement.node(self);
    if (endpoint == null) {
      throw new IllegalStateException("expected node " + self + " in " + placement);
    }
    return endpoint;
  }

  private static ApiLimits apiLimits(ConfigSection section) {
    ApiLimits absent = ApiLimits.DEFAULTS;
    int record = section.bytes("record-bytes-max", 1_024, BATCH_BYTES_MAX, absent.recordBytesMax());
    int batch = section.bytes("batch-bytes-max", record, BATCH_BYTES_MAX, absent.batchBytesMax());
    int connection =
        section.bytes(
            "connection-bytes-max", batch, 1 << 30, Math.max(batch, absent.connectionBytesMax()));
    int streams =
        section.integer("connection-streams-max", 1, 100_000, absent.connectionStreamsMax());
    return new ApiLimits(
        record,
        batch,
        connection,
        streams,
        section.integer("connections-max", 1, 1_000_000, absent.connectionsMax()),
        section.bytes(
            "in-flight-bytes-max", batch, MIB << 14, Math.max(batch, absent.inFlightBytesMax())),
        section.bytes("fetch-bytes-max", MIB, MIB << 14, absent.fetchBytesMax()));
  }

  private static ReplicaLimits replicaLimits(ConfigSection top, ConfigSection limits) {
    ReplicaLimits absent = ReplicaLimits.DEFAULTS;
    return new ReplicaLimits(
        absent.pendingBytesMax(),
        absent.entryBytesMax(),
        absent.entriesInFlightMax(),
        absent.proposalMillisMax(),
        top.bytes("checkpoint-bytes", MIB, MIB << 20, absent.checkpointBytes()),
        top.millis("checkpoint-millis", 1_000, DAY_MILLIS, 10 * 60_000),
        top.millis("raft-log-keep-millis", 1, 7 * DAY_MILLIS, absent.raftLogKeepMillis()),
        top.bytes("raft-log-keep-bytes", MIB, MIB << 24, absent.raftLogKeepBytes()),
        top.millis("retention-check-millis", 100, DAY_MILLIS, absent.retentionMillis()),
        absent.producerExpiryMillis(),
        limits.integer("partitions-max", 1, 1_000_000, absent.partitionsMax()),
        top.bytes("disk-reserve-bytes", 0, MIB << 24, absent.diskReserveBytes()),
        top.bytesPerSecond(
            "catch-up-bytes-per-second", MIB, MIB << 14, absent.catchUpBytesPerSecond()),
        top.bytes("direct-append-bytes", 0, 1 << 30, absent.directAppendBytes()),
        groupLimits(top, limits),
        scrubLimits(top));
  }

  private static ScrubLimits scrubLimits(ConfigSection top) {
    ScrubLimits absent = ScrubLimits.DEFAULTS;
    return new ScrubLimits(
        top.bytesPerSecond("scrub-bytes-per-second", 1_024, MIB << 14, absent.bytesPerSecond()),
        top.millis("scrub-interval-millis", 0, 365 * DAY_MILLIS, absent.intervalMillis()),
        top.millis("read-check-millis", 0, DAY_MILLIS, absent.readCheckMillis()));
  }

  private static GroupLimits groupLimits(ConfigSection top, ConfigSection limits) {
    GroupLimits absent = GroupLimits.DEFAULTS;
    return new GroupLimits(
        limits.integer("group-members-max", 1, 20_000, absent.membersMax()),
        limits.integer("bookmarks-max", 1, 100_000, absent.bookmarksMax()),
        limits.integer("offset-history-max", 1, 100_000_000, absent.historyMax()),
        top.millis("offset-history-millis", 1_000, YEARS_MILLIS, absent.historyMillis()),
        top.millis("offsets-retention-millis", 1_000, YEARS_MILLIS, absent.offsetsMillis()));
  }
}
