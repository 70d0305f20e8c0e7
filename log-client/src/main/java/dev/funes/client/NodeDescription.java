package dev.funes.client;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The runtime status of a node.
 *
 * @param address the node's id and client address
 * @param reachable false if the node did not respond in time; the remaining components are then
 *     empty, null, false or 0
 * @param version the Funes version that it runs
 * @param uptimeMillis the time since it started
 * @param heapUsedBytes the Java heap in use
 * @param heapMaxBytes the maximum Java heap
 * @param directUsedBytes the direct memory in use
 * @param dataFreeBytes the free space on the data disk or the Raft log disk, whichever has less
 * @param diskReserveBytes the disk space that the node keeps free
 * @param diskShort true if free space is below the reserve, in which case writes and new topics are
 *     rejected wherever the node has a replica
 * @param scrub the progress and findings of its scrubber
 * @param commit the Git commit of its build, or an empty string if it reports none
 * @param supportedFeatureLevel the highest feature level that it supports
 * @param listeners the advertised {@code host:port} of each optional listener, by name, such as
 *     {@code kafka}
 * @param tlsMode {@code off} for a node without security; otherwise {@code allowed}, {@code
 *     preferred} or {@code required}
 * @param certificateExpiry when its certificate expires, or null if it has none
 * @param brokenPaths the ports of other nodes that it cannot reach
 * @param rejectsClients true if it closes client connections, except those of gRPC and HTTP,
 *     because it is slow or cut off from most other nodes
 * @param warnings what an operator should act on. Warnings do not affect the cluster's health
 */
public record NodeDescription(
    NodeAddress address,
    boolean reachable,
    String version,
    long uptimeMillis,
    long heapUsedBytes,
    long heapMaxBytes,
    long directUsedBytes,
    long dataFreeBytes,
    long diskReserveBytes,
    boolean diskShort,
    NodeScrub scrub,
    String commit,
    int supportedFeatureLevel,
    Map<String, String> listeners,
    String tlsMode,
    @Nullable Instant certificateExpiry,
    List<BrokenPath> brokenPaths,
    boolean rejectsClients,
    List<String> warnings) {
  /** Copies the collections. */
  public NodeDescription {
    listeners = Map.copyOf(listeners);
    brokenPaths = List.copyOf(brokenPaths);
    warnings = List.copyOf(warnings);
  }
}
