package dev.funes.raft.paths;

import dev.funes.cluster.NodeId;
import dev.funes.raft.PeerPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a node says about its own paths in response to a probe.
 *
 * @param serves false while it starts, shuts down or rejects clients
 * @param portsOpen false while it starts or shuts down
 * @param entriesPort 0 if unknown
 * @param broken the ports that it cannot reach, by node
 * @param unverified the nodes for which its last check is outdated, a new one is late, or paths
 *     keep failing briefly
 * @param absent the nodes that, as far as it can tell, serve no clients
 */
public record PathReport(
    boolean serves,
    boolean portsOpen,
    int entriesPort,
    Map<NodeId, Set<PeerPort>> broken,
    Set<NodeId> unverified,
    Set<NodeId> absent) {

  /** With this many nodes, a report still fits in the smallest packet that IPv4 guarantees. */
  static final int NODES_MAX = 96;

  private static final int UNVERIFIED = 1 << 6;
  private static final int ABSENT = 1 << 5;
  private static final int SERVES = 1;
  private static final int PORTS_OPEN = 2;

  public PathReport {
    broken = Map.copyOf(broken);
    unverified = Set.copyOf(unverified);
    absent = Set.copyOf(absent);
  }

  public boolean isBroken(NodeId to, PeerPort port) {
    return broken.getOrDefault(to, Set.of()).contains(port);
  }

  /** The flags, the entries port and a count, followed by an id and flags for each node. */
  ByteBuffer encode() {
    List<NodeId> nodes =
        Stream.of(broken.keySet(), unverified, absent)
            .flatMap(Set::stream)
            .distinct()
            .limit(NODES_MAX)
            .toList();
    ByteBuffer out =
        ByteBuffer.allocate(4 + 5 * nodes.size())
            .put((byte) ((serves ? SERVES : 0) | (portsOpen ? PORTS_OPEN : 0)))
            .putShort((short) entriesPort)
            .put((byte) nodes.size());
    for (NodeId node : nodes) {
      int flags =
          (unverified.contains(node) ? UNVERIFIED : 0) | (absent.contains(node) ? ABSENT : 0);
      for (PeerPort port : broken.getOrDefault(node, Set.of())) {
        flags |= bit(port);
      }
      out.putInt(node.value()).put((byte) flags);
    }
    return out.flip();
  }

  static PathReport read(DataInputStream in) throws IOException {
    int state = in.readUnsignedByte();
    int entriesPort = in.readUnsignedShort();
    Map<NodeId, Set<PeerPort>> broken = new HashMap<>();
    Set<NodeId> unverified = new HashSet<>();
    Set<NodeId> absent = new HashSet<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      int id = in.readInt();
      if (id < 1) {
        throw new ProtocolException("a node id must be 1 or more, was " + id);
      }
      NodeId node = new NodeId(id);
      int flags = in.readUnsignedByte();
      for (PeerPort port : PeerPort.values()) {
        if ((flags & bit(port)) != 0) {
          broken.computeIfAbsent(node, _ -> EnumSet.noneOf(PeerPort.class)).add(port);
        }
      }
      if ((flags & UNVERIFIED) != 0) {
        unverified.add(node);
      }
      if ((flags & ABSENT) != 0) {
        absent.add(node);
      }
    }
    return new PathReport(
        (state & SERVES) != 0, (state & PORTS_OPEN) != 0, entriesPort, broken, unverified, absent);
  }

  private static int bit(PeerPort port) {
    return switch (port) {
      case PORT -> 1;
      case RAFT_PORT -> 2;
      case ENTRIES_PORT -> 4;
    };
  }
}
