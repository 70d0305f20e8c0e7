package dev.funes.client;

import java.util.Map;

/** A node, as returned by {@link ClusterDetails#nodes}. Immutable. */
public final class NodeDetails {
  private final NodeDescription description;
  private final int supportedFeatureLevel;
  private final Map<String, String> listeners;

  /** Copies the map. */
  public NodeDetails(
      NodeDescription description, int supportedFeatureLevel, Map<String, String> listeners) {
    this.description = description;
    this.supportedFeatureLevel = supportedFeatureLevel;
    this.listeners = Map.copyOf(listeners);
  }

  /** Returns the node's address and runtime status. */
  public NodeDescription description() {
    return description;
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
}
