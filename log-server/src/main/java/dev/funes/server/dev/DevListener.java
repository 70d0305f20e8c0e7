package dev.funes.server.dev;

import dev.funes.broker.ListenerAddress;
import dev.funes.server.config.ListenerSettings;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An optional listener that every node of a {@link DevCluster} runs.
 *
 * @param name the name of the listener, such as {@code kafka}
 * @param portOfNode maps a node id to its port. It must be thread-safe and always return the same
 *     port for a node.
 * @param advertisedFirstPort the port advertised for node 1; the other nodes use the following
 *     ports. 0 advertises the ports that the nodes listen on.
 * @param settings see {@link ListenerAddress#setting}
 * @param advertisedHost if set, it is advertised with the listener's own ports
 */
public record DevListener(
    String name,
    IntUnaryOperator portOfNode,
    int advertisedFirstPort,
    Map<String, List<String>> settings,
    @Nullable String advertisedHost) {
  /** Creates a listener that advertises the cluster's host. */
  public DevListener(
      String name,
      IntUnaryOperator portOfNode,
      int advertisedFirstPort,
      Map<String, List<String>> settings) {
    this(name, portOfNode, advertisedFirstPort, settings, null);
  }

  /** Returns what is wrong with an entry of a listener's setting, or null if it is valid. */
  public static @Nullable String settingProblem(String listener, String setting, String entry) {
    return ListenerSettings.problem(listener, setting, entry);
  }
}
