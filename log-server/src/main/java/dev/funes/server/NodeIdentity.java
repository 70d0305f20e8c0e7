package dev.funes.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.SharedJson;
import dev.funes.cluster.AppliedLevel;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code node.json}, which identifies the owner of a data directory. It is written
 * before any data, so that a node never uses the data of another node or cluster. It records only
 * the initial membership; the metadata Raft group has the current one.
 *
 * @param nodes the configured node ids when the directory was created
 * @param replicationFactor the configured value when the directory was created
 * @param raftGroups the initial number of data Raft groups
 * @param dataId identifies this directory. The cluster stores it for each node, so that an empty
 *     directory is never mistaken for a lost one.
 * @param joined whether the node joined an existing cluster
 * @param started whether the node has created its Raft groups
 * @param initialFeatureLevel the level that the cluster reaches without an operator: that of the
 *     build that created it
 * @param featureLevel the highest feature level that this node has applied
 */
record NodeIdentity(
    String cluster,
    int node,
    List<Integer> nodes,
    int replicationFactor,
    int raftGroups,
    String dataId,
    boolean joined,
    boolean started,
    int initialFeatureLevel,
    int featureLevel) {

  /** The format that is written. Those before it have no feature level. */
  static final int FORMAT = 4;

  /** Has no data id. In this format, the configuration defines the cluster's membership. */
  static final int FORMAT_MIN = 1;

  NodeIdentity {
    nodes = List.copyOf(nodes);
  }

  /** Creates the identity of a new directory. */
  static NodeIdentity create(NodeConfig config, int raftGroups, int initialFeatureLevel) {
    return new NodeIdentity(
        config.placement().clusterId(),
        config.self().value(),
        nodeIds(config),
        config.placement().replicationFactor(),
        raftGroups,
        UUID.randomUUID().toString(),
        false,
        false,
        initialFeatureLevel,
        AppliedLevel.NONE);
  }

  NodeIdentity asStarted() {
    return new NodeIdentity(
        cluster,
        node,
        nodes,
        replicationFactor,
        raftGroups,
        dataId,
        joined,
        true,
        initialFeatureLevel,
        featureLevel);
  }

  NodeIdentity asJoined() {
    return new NodeIdentity(
        cluster,
        node,
        nodes,
        replicationFactor,
        raftGroups,
        dataId,
        true,
        started,
        initialFeatureLevel,
        featureLevel);
  }

  NodeIdentity withDataId(String id) {
    return new NodeIdentity(
        cluster,
        node,
        nodes,
        replicationFactor,
        raftGroups,
        id,
        joined,
        started,
        initialFeatureLevel,
        featureLevel);
  }

  NodeIdentity withFeatureLevel(int level) {
    return new NodeIdentity(
        cluster,
        node,
        nodes,
        replicationFactor,
        raftGroups,
        dataId,
        joined,
        started,
        initialFeatureLevel,
        level);
  }

  /** Returns whether the node may bootstrap its Raft groups with the configured voters. */
  boolean isFounding() {
    return !joined && !started;
  }

  /**
   * Reads the identity of a directory. Returns null if it has none.
   *
   * @throws StartException if the file is corrupt, contradicts the configuration or has an
   *     unsupported version
   */
  static @Nullable NodeIdentity read(Path directory, NodeConfig config) throws IOException {
    IdentityFile file = IdentityFile.find(directory);
    if (file == null) {
      return null;
    }
    NodeIdentity found;
    try {
      found = parse(file.json(), file.format());
    } catch (IllegalArgumentException e) {
      throw IdentityFile.corrupt(file.path(), e);
    }
    if (found.featureLevel > FeatureLevel.SUPPORTED) {
      throw new StartException(
          "%s: the cluster is at feature level %d, but this version of Funes supports only levels up to %d"
              .formatted(file.path(), found.featureLevel, FeatureLevel.SUPPORTED));
    }
    found.requireSame(file.path(), config, file.format());
    return found;
  }

  private static NodeIdentity parse(JsonNode json, int format) {
    List<Integer> nodes = new ArrayList<>();
    json.required("nodes").forEach(id -> nodes.add(id.intValue()));
    boolean hasId = format > FORMAT_MIN;
    return new NodeIdentity(
        json.required("cluster").asText(),
        json.required("node").intValue(),
        nodes,
        json.required("replicationFactor").intValue(),
        json.required("raftGroups").intValue(),
        hasId ? UUID.fromString(json.required("dataId").asText()).toString() : newDataId(),
        hasId && json.required("joined").booleanValue(),
        !hasId || json.required("started").booleanValue(),
        json.path("initialFeatureLevel").asInt(AppliedLevel.NONE),
        format >= FORMAT ? json.required("featureLevel").intValue() : AppliedLevel.NONE);
  }

  private static String newDataId() {
    return UUID.randomUUID().toString();
  }

  private void requireSame(Path file, NodeConfig config, int format) {
    require(file, "cluster", cluster, config.placement().clusterId());
    require(file, "node", node, config.self().value());
    int configured = config.placement().dataRaftGroupCount();
    if (config.raftGroupsGiven() && configured != raftGroups) {
      throw new StartException(
          "%s: this directory was created for raft-groups %d, but the configuration specifies %d; remove the setting, and add raft groups with 'funes cluster add-raft-groups'"
              .formatted(file, raftGroups, configured));
    }
    if (format == FORMAT_MIN) {
      // The node is about to store these values in the metadata as the initial membership.
      require(file, "nodes", nodes, nodeIds(config));
      require(
          file, "replication-factor", replicationFactor, config.placement().replicationFactor());
    }
  }

  private static List<Integer> nodeIds(NodeConfig config) {
    return config.placement().nodes().stream()
        .map(NodeEndpoint::id)
        .map(id -> id.value())
        .sorted()
        .toList();
  }

  private static void require(Path file, String what, Object found, Object configured) {
    if (!found.equals(configured)) {
      throw new StartException(
          file
              + ": this directory was created for "
              + what
              + " "
              + found
              + ", but the configuration specifies "
              + configured);
    }
  }

  /** Replaces the stored identity atomically. */
  void write(Path directory) throws IOException {
    ObjectNode json = SharedJson.mapper().createObjectNode();
    json.put("format", FORMAT).put("cluster", cluster).put("node", node);
    nodes.forEach(json.putArray("nodes")::add);
    json.put("replicationFactor", replicationFactor).put("raftGroups", raftGroups);
    json.put("dataId", dataId).put("joined", joined).put("started", started);
    json.put("initialFeatureLevel", initialFeatureLevel).put("featureLevel", featureLevel);
    IdentityFile.write(directory, json);
  }
}
