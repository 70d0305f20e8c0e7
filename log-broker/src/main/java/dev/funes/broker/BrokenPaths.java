package dev.funes.broker;

import dev.funes.proto.v1.BrokenPath;
import dev.funes.proto.v1.Node;
import dev.funes.raft.PathFailure;
import dev.funes.raft.PeerPath;
import dev.funes.raft.PeerPaths;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the network paths that a node has found broken. */
public final class BrokenPaths {
  private BrokenPaths() {}

  public static List<BrokenPath> of(PeerPaths paths) {
    List<BrokenPath> broken = new ArrayList<>();
    for (PeerPath path : paths.known()) {
      PathFailure failure = path.failure();
      if (failure != null) {
        broken.add(
            BrokenPath.newBuilder()
                .setToNodeId(path.to().value())
                .setPortName(path.port().setting())
                .setPort(path.number())
                .setReason(failure.describe())
                .build());
      }
    }
    return broken;
  }

  /** Returns a line for each reason why one node cannot reach another, with its ports. */
  public static List<String> lines(Node from, int to) {
    Map<String, List<String>> portsByReason = new LinkedHashMap<>();
    for (BrokenPath path : from.getBrokenPathsList()) {
      if (path.getToNodeId() == to) {
        portsByReason
            .computeIfAbsent(path.getReason(), _ -> new ArrayList<>())
            .add(path.getPortName() + " " + path.getPort());
      }
    }
    return portsByReason.entrySet().stream()
        .map(each ->
            "node %d cannot reach node %d on %s: %s"
                .formatted(
                    from.getAddress().getNodeId(),
                    to,
                    String.join(", ", each.getValue()),
                    each.getKey()))
        .toList();
  }
}
