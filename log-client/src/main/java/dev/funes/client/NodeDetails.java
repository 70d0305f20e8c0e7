package dev.funes.client;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node, as returned by {@link ClusterDetails#nodes}. Immutable. */
public final class NodeDetails {
  private final NodeDescription description;
  private final int supportedFeatureLevel;
  private final Map<String, String> listeners;
  private final String tlsMode;
  private final @Nullable Instant certificateExpiry;
  private final List<String> warnings;
  private final String commit;
  private final List<BrokenPath> brokenPaths;
  private final boolean rejectsClients;

  /** Copies the map. */
  public NodeDetails(
      NodeDescription description, int supportedFeatureLevel, Map<String, String> listeners) {
    this(description, supportedFeatureLevel, listeners, "", null, List.of(), "", List.of(), false);
  }

  NodeDetails(
      NodeDescription description,
      int supportedFeatureLevel,
      Map<String, String> listeners,
      String tlsMode,
      @Nullable Instant certificateExpiry,
      List<String> warnings,
      String commit,
      List<BrokenPath> brokenPaths,
      boolean rejectsClients) {
    this.description = description;
    this.supportedFeatureLevel = supportedFeatureLevel;
    this.listeners = Map.copyOf(listeners);
    this.tlsMode = tlsMode;
    this.certificateExpiry = certificateExpiry;
    this.warnings = List.copyOf(warnings);
    this.commit = commit;
    this.brokenPaths = List.copyOf(brokenPaths);
    this.rejectsClients = rejectsClients;
  }

  /** Returns the node's address and runtime status. */
  public NodeDescription description() {
    return description;
  }

  /** Returns the Git commit of the node's build, or an empty string if the node reports none. */
  public String commit() {
    return commit;
  }

  /** Returns the highest feature level that the node supports, or 0 if it is unreachable. */
  public int supportedFeatureLevel() {
    return supportedFeatureLevel;
  }

  /**
   * Returns the advertised {@code host:port} of each optional listener, by name, such as {@code
   * kafka}.
   */
  public Map<String, String> listeners() {
    return listeners;
  }

  /**
   * Returns {@code off} for a node without security; otherwise {@code allowed}, {@code preferred}
   * or {@code required}. Returns an empty string if the node is unreachable or too old to report
   * its mode.
   */
  public String tlsMode() {
    return tlsMode;
  }

  /** Returns when the node's certificate expires, or null if it has none or is unreachable. */
  public @Nullable Instant certificateExpiry() {
    return certificateExpiry;
  }

  /**
   * Returns the ports of other nodes that this node cannot reach. The list is empty if the node is
   * unreachable or too old to check its paths.
   */
  public List<BrokenPath> brokenPaths() {
    return brokenPaths;
  }

  /**
   * Returns true if the node closes client connections, except those of gRPC and HTTP, because it
   * is slow or cut off from most other nodes.
   */
  public boolean rejectsClients() {
    return rejectsClients;
  }

  /** Returns what an operator should act on. Warnings do not affect the cluster's health. */
  public List<String> warnings() {
    return warnings;
  }
}
