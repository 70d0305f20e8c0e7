package dev.funes.raft.health;

import dev.funes.cluster.NodeId;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.paths.PathMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Everything that {@link HealthRule} knows at one moment.
 *
 * @param peerDelays of the peers that have responded, if they were asked
 * @param impairedPeers the peers that report an impairment of their own
 */
public record Observation(
    NodeDelays delays,
    Map<NodeId, NodeDelays> peerDelays,
    Set<NodeId> impairedPeers,
    PathMap paths,
    List<LedGroup> led) {}
