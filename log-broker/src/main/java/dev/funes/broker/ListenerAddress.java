package dev.funes.broker;

import dev.funes.cluster.HostPort;
import java.util.List;
import java.util.Map;

/**
 * Where one listener of a node accepts connections.
 *
 * @param listener the name of the listener, such as {@code kafka}. A further address of a protocol
 *     has a suffix, as in {@code kafka.outside}
 * @param bindHosts the local addresses to listen on; at least one
 * @param advertised the address that clients are told to connect to
 * @param otherHosts further names of the node, for a listener that checks the name that a client
 *     used
 * @param settings what only this listener reads; see {@link #setting}
 */
public record ListenerAddress(
    String listener,
    List<String> bindHosts,
    int port,
    HostPort advertised,
    List<String> otherHosts,
    Map<String, List<String>> settings) {
  /**
   * A setting of a further Kafka listener: the networks whose clients get its addresses, whichever
   * port they connect to.
   */
  public static final String FOR_CLIENTS = "for-clients";

  /** The exceptions to {@link #FOR_CLIENTS}. */
  public static final String NOT_FOR_CLIENTS = "not-for-clients";

  /** An option that makes every host name without a dot a name of the node. */
  public static final String ANY_SHORT_HOST = "any-short-host";

  public ListenerAddress {
    if (bindHosts.isEmpty()) {
      throw new IllegalArgumentException("bindHosts must not be empty");
    }
    bindHosts = List.copyOf(bindHosts);
    otherHosts = List.copyOf(otherHosts);
    settings = Map.copyOf(settings);
  }

  /** Creates an address without settings. */
  public ListenerAddress(
      String listener,
      List<String> bindHosts,
      int port,
      HostPort advertised,
      List<String> otherHosts) {
    this(listener, bindHosts, port, advertised, otherHosts, Map.of());
  }

  /** Creates an address without further names. */
  public ListenerAddress(String listener, List<String> bindHosts, int port, HostPort advertised) {
    this(listener, bindHosts, port, advertised, List.of());
  }

  /** The name without its suffix. */
  public String protocol() {
    int dot = listener.indexOf('.');
    return dot < 0 ? listener : listener.substring(0, dot);
  }

  /** Returns the list that the node's configuration has as {@code LISTENER-NAME}; may be empty. */
  public List<String> setting(String name) {
    return settings.getOrDefault(name, List.of());
  }

  /** True if the node's configuration lists this value in {@code LISTENER-options}. */
  public boolean hasOption(String option) {
    return setting("options").contains(option);
  }
}
