package dev.funes.chaos.cluster;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The configuration of a cluster under test.
 *
 * @param funes the distribution's launcher
 * @param nodes the initial node count; ids start at 1
 * @param raftGroups the number of data Raft groups; 0 to use those of a backup
 * @param diskMib the size of each node's file system
 * @param settings additional configuration entries
 * @param environment variables added for each node process; {home} expands to the node's directory
 * @param classPathFront entries prepended to the nodes' class path; normally empty
 * @param features the enabled optional parts
 */
public record ClusterOptions(
    Path funes,
    int nodes,
    int raftGroups,
    int diskMib,
    Map<String, String> settings,
    Map<String, String> environment,
    List<Path> classPathFront,
    Set<Feature> features) {
  /** An optional part of a cluster. */
  public enum Feature {
    /** The disks are behind block devices that can fail, if the machine has the tools. */
    FAULTY_DEVICES,
    /** The nodes receive Raft entries on a known port, so that a fault can block it. */
    ENTRIES,
    /** The nodes serve Kafka clients. */
    KAFKA,
    /** The nodes serve AMQP clients. */
    AMQP,
    /** The nodes serve MQTT clients. */
    MQTT,
    /** The nodes serve SQS clients. */
    AWS,
    /** The nodes serve the HTTP API. */
    HTTP,
    /** TLS, authentication and access control. Nodes cannot be added. */
    SECURITY
  }

  public ClusterOptions {
    settings = Map.copyOf(settings);
    environment = Map.copyOf(environment);
    classPathFront = List.copyOf(classPathFront);
    features = Set.copyOf(features);
  }

  /**
   * Returns three nodes and three Raft groups. Checkpoints are frequent and the direct append
   * threshold is low, so that a short run exercises checkpoints, log purges and direct appends.
   */
  public static ClusterOptions of(Path funes) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("checkpoint-bytes", Integer.toString(4 << 20));
    settings.put("checkpoint-millis", "10000");
    settings.put("direct-append-bytes", "600");
    // Retention has to finish before the cluster counts as quiescent and its replicas are compared.
    settings.put("retention-check-millis", "1000");
    return new ClusterOptions(funes, 3, 3, 768, settings, Map.of(), List.of(), Set.of());
  }

  /** One node with default settings, to restore a backup into. */
  static ClusterOptions forRestore(Path funes) {
    return new ClusterOptions(
        funes,
        1,
        0,
        0,
        Map.of("disk-reserve-bytes", "0", "security", "off"),
        Map.of(),
        List.of(),
        Set.of());
  }

  public ClusterOptions withStore(StoreDirectory store) {
    return withSetting("object-store", "{directory: " + store.path() + "}");
  }

  public ClusterOptions withDiskMib(int mib) {
    return new ClusterOptions(
        funes, nodes, raftGroups, mib, settings, environment, classPathFront, features);
  }

  public ClusterOptions withSetting(String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(key, value);
    return new ClusterOptions(
        funes, nodes, raftGroups, diskMib, more, environment, classPathFront, features);
  }

  public ClusterOptions withEnvironment(Map<String, String> variables) {
    Map<String, String> more = new LinkedHashMap<>(environment);
    more.putAll(variables);
    return new ClusterOptions(
        funes, nodes, raftGroups, diskMib, settings, more, classPathFront, features);
  }

  /** Adds flags for the nodes' JVMs. */
  public ClusterOptions withJavaOptions(String flags) {
    String earlier = environment.getOrDefault(NodeCommand.JAVA_OPTS, "");
    return withEnvironment(Map.of(NodeCommand.JAVA_OPTS, (earlier + " " + flags).strip()));
  }

  public ClusterOptions with(Feature feature) {
    Set<Feature> more = EnumSet.of(feature);
    more.addAll(features);
    return new ClusterOptions(
        funes, nodes, raftGroups, diskMib, settings, environment, classPathFront, more);
  }

  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  public ClusterOptions withClassPathFront(List<Path> front) {
    return new ClusterOptions(
        funes, nodes, raftGroups, diskMib, settings, environment, front, features);
  }
}
